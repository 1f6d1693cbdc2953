//! Joins the operations of clients to the calls that their messages carry.

use super::{Message, Trace, Trigger};
use crate::concern::{CallKey, Concern};
use crate::gist::Gist;
use crate::ids::{ClientId, Endpoint};
use crate::sim::host::{ClientState, OperationOutline};
use crate::sim::{Body, Record, World, WorldFact};
use crate::time::Time;
use crate::view::{RequestId, operations_of};

/// An operation of a client that was open at some time within the trace.
#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) id: RequestId,
    pub(crate) operation: OperationOutline,
    /// The calls that the client has sent for it. A lock takes several.
    pub(crate) calls: Vec<CallKey>,
    /// The latest of them that can take effect only through the log.
    pub(crate) write: Option<CallKey>,
    /// The moment at which the client got its result, gave up, or died.
    pub(crate) ended: Option<usize>,
    /// The moment from which no message and no server can bring it into a log any more.
    pub(crate) settled: Option<usize>,
    /// The moment and the time at which a later request has reused its name. That takes a rule that is off.
    reused: Option<(usize, Time)>,
}

impl Request {
    pub(crate) fn owns(&self, message: &Message) -> bool {
        message.calls().any(|call| self.calls.contains(&call))
            && self
                .reused
                .is_none_or(|(moment, _)| message.sender < Some(moment))
    }

    /// Whether a fact names this request, or another one. `None` if it names none.
    pub(crate) fn is_named_by(&self, (record, gist): &(Record, Gist)) -> Option<bool> {
        if let Some(call) = gist
            .call
            .filter(|_| record.who != Some(self.id.client.into()))
        {
            return Some(
                self.calls.contains(&call)
                    && self.reused.is_none_or(|(_, time)| record.time < time),
            );
        }
        let is_client = [record.who, gist.peer].contains(&Some(self.id.client.into()));
        Some(gist.operation? == self.id.number && is_client && record.time >= self.id.invoked)
    }

    /// Whether its client has issued it while `earlier` was still open.
    pub(crate) fn queues_behind(&self, earlier: &Self) -> bool {
        self.id.client == earlier.id.client
            && self.id.number == earlier.id.number + 1
            && earlier
                .operation
                .answer
                .as_ref()
                .is_some_and(|(at, _)| self.id.invoked < *at)
    }

    pub(crate) const fn is_ok(&self) -> bool {
        matches!(self.operation.answer, Some((_, Ok(_))))
    }
}

impl Message {
    pub(crate) fn calls(&self) -> impl Iterator<Item = CallKey> {
        self.concerns.iter().filter_map(|concern| concern.call())
    }

    pub(crate) fn is_reply(&self) -> bool {
        matches!(self.concerns[..], [Concern::Reply(_)])
    }
}

impl Trace {
    pub(crate) fn request(&self, id: RequestId) -> Option<&Request> {
        self.requests.iter().rfind(|request| request.id == id)
    }

    /// The last of the requests that have ended at a moment.
    pub(crate) fn request_ended_at(&self, moment: usize) -> Option<&Request> {
        self.requests
            .iter()
            .rfind(|request| request.ended == Some(moment))
    }

    pub(crate) fn request_of(&self, call: CallKey) -> Option<&Request> {
        self.requests
            .iter()
            .rfind(|request| request.calls.contains(&call))
    }

    /// Notes the operations that have begun or ended in the last moment.
    pub(super) fn take_operations(&mut self, world: &World) {
        let now = self.len() - 1;
        let moment = &self.moments[now];
        let addressed = moment.world_facts().find_map(|fact| match *fact {
            WorldFact::ClientKilled { client } => Some(client.into()),
            WorldFact::Requested { who, .. } => Some(who),
            _ => None,
        });
        if let Some(Endpoint::Client(client)) = addressed.or(moment.at)
            && (moment.trigger == Trigger::Command || !moment.facts.is_empty())
        {
            self.update_requests(world, client, now);
        }
    }

    fn update_requests(&mut self, world: &World, client: ClientId, now: usize) {
        for operation in operations_of(world, client) {
            if operation
                .answer
                .as_ref()
                .is_some_and(|(at, _)| *at < world.now())
            {
                continue;
            }
            let id = RequestId {
                client,
                number: operation.number,
                invoked: operation.invoked,
            };
            let ended = operation.answer.as_ref().map(|_| now);
            match self.requests.iter_mut().rfind(|request| request.id == id) {
                Some(request) if request.ended.is_some() => {}
                Some(request) => {
                    (request.operation, request.ended) = (operation, ended);
                    // Some replies name no call. The client has matched this one to the request.
                    if let (Trigger::Message(reply), Some(call)) =
                        (self.moments[now].trigger, request.calls.last())
                        && request.is_ok()
                        && self.messages[reply].concerns.is_empty()
                    {
                        self.messages[reply].concerns.push(Concern::Reply(*call));
                    }
                }
                None => self.requests.push(Request {
                    id,
                    operation,
                    calls: Vec::new(),
                    write: None,
                    ended,
                    settled: None,
                    reused: None,
                }),
            }
        }
        if world.is_client_killed(client)
            || world
                .client_outline(client)
                .is_some_and(|outline| outline.state == ClientState::Closed)
        {
            for request in self
                .requests
                .iter_mut()
                .filter(|request| request.id.client == client)
            {
                request.ended.get_or_insert(now);
            }
        }
    }

    /// Ties a client's new message to its operation, and a reply to its call.
    pub(super) fn bind(&mut self, world: &World, body: &Body, message: &mut Message) {
        if let [Concern::ReplyTo(number)] = message.concerns[..] {
            let way = (message.to, message.from, message.connection);
            let asked = self
                .messages
                .iter()
                .rev()
                .filter(|asked| (asked.from, asked.to, asked.connection) == way);
            if let Some(call) = asked
                .flat_map(Message::calls)
                .find(|call| call.number == number)
            {
                message.concerns[0] = Concern::Reply(call);
            }
        }
        let Some(client) = message
            .sender
            .and_then(|sender| self.moments[sender].client())
        else {
            return;
        };
        let Some(number) = world.operation_of(client, body) else {
            return;
        };
        let mut requests = self.requests.iter_mut().enumerate();
        let Some((index, request)) = requests
            .rfind(|(_, request)| (request.id.client, request.id.number) == (client, number))
        else {
            return;
        };
        if message.concerns.is_empty() {
            message
                .concerns
                .push(Concern::Call(CallKey::anonymous(index, number)));
        }
        if let Concern::Write(call) = message.concerns[0] {
            request.write = Some(call);
        }
        if !request.owns(message) {
            request.calls.extend(message.calls());
            for earlier in self.requests[..index]
                .iter_mut()
                .filter(|earlier| earlier.owns(message))
            {
                earlier.reused = message.sender.map(|sender| (sender, world.now()));
            }
        }
    }

    pub(super) fn settle_requests(&mut self, world: &World) {
        for index in 0..self.requests.len() {
            let request = &self.requests[index];
            if request.ended.is_some()
                && request.settled.is_none()
                && !self.under_way().any(|message| request.owns(message))
                && !request.calls.iter().any(|call| world.is_call_kept(*call))
            {
                self.requests[index].settled = Some(self.len() - 1);
            }
        }
    }
}
