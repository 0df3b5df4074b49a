//! Email to the admins who are asked to decide a request. It says who asks, and nothing of what is asked.
//!
//! Who has been told is not logged, so a restart or a failover repeats the email of a request that is still pending.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_base::clock::now_ms;
use holdfast_core::chat::{notices, senders};
use holdfast_core::compliance::approvals;
use holdfast_core::compliance::row::{Approval, ApprovalState};
use holdfast_core::ids::UserId;
use holdfast_core::rows::{MailRules, Shows};
use holdfast_store::node::Node;

use super::Notifier;
use super::letter::Letter;
use super::mail::{apart, receiving};
use super::smtp::Smtp;
use super::words::Words;
use crate::actions::ApiError;
use crate::limits::{APPROVAL_MAIL_POLL_SECONDS, APPROVAL_MAIL_RETRY_SECONDS, MAIL_STEP_SECONDS};

/// The IDs of the requests whose approvers have all been told, and the pairs of a request and an approver among the others.
#[derive(Clone, Default)]
struct Told {
    requests: BTreeSet<u64>,
    approvers: BTreeSet<(u64, UserId)>,
}

/// Runs until it is dropped.
pub async fn keep(node: &Node, notifier: impl Fn() -> Notifier) {
    let (mut told, mut pause) = (Told::default(), APPROVAL_MAIL_POLL_SECONDS);
    loop {
        tokio::time::sleep(Duration::from_secs(pause)).await;
        pause = APPROVAL_MAIL_POLL_SECONDS;
        let rules = notices::mail_rules(node.projection()).unwrap_or_default();
        if rules.settings.on && node.leads() {
            let (by, mut round) = (notifier(), told.clone());
            let sent = apart(move || by.tell_approvers(&rules, &mut round).map(|is_done| (round, is_done))).await;
            let is_done;
            (told, is_done) = sent.unwrap_or((told, false));
            pause = if is_done { pause } else { APPROVAL_MAIL_RETRY_SECONDS };
        }
    }
}

impl Notifier {
    /// Returns whether the mail server has taken every email.
    fn tell_approvers(&self, rules: &MailRules, told: &mut Told) -> Result<bool, ApiError> {
        let view = self.node.projection();
        let mut pending = approvals::latest(view)?;
        pending.retain(|row| row.state_at(now_ms()) == ApprovalState::Pending);
        told.requests.retain(|id| pending.iter().any(|row| row.id == *id));
        told.approvers.retain(|(id, _)| pending.iter().any(|row| row.id == *id));
        pending.retain(|row| !told.requests.contains(&row.id));
        for request in &pending {
            let mut is_done = true;
            for user in approvals::approvers(view, request)? {
                if told.approvers.contains(&(request.id, user)) || self.tell_approver(rules, request, user)? {
                    told.approvers.insert((request.id, user));
                } else {
                    is_done = false;
                }
            }
            told.requests.extend(is_done.then_some(request.id));
        }
        Ok(pending.iter().all(|row| told.requests.contains(&row.id)))
    }

    fn tell_approver(&self, rules: &MailRules, request: &Approval, user: UserId) -> Result<bool, ApiError> {
        let view = self.node.projection();
        let Some((_, to)) = receiving(view, &rules.settings, user)? else { return Ok(true) };
        let words = Words::new(self, user, rules.settings.shows())?;
        let title = words.say("A request is waiting for your approval", "有一项申请等待你批准");
        let requester = senders::name(view, UserId(request.requester))?;
        let is_named = !requester.is_empty() && rules.settings.shows() != Shows::Nothing;
        let from = if is_named {
            format!("{}{requester}\r\n", words.say("Requested by: ", "申请人："))
        } else {
            String::new()
        };
        let mut letter = Some(Letter {
            id: format!("approval.{}.{user}", request.id),
            subject: format!("[{}] {title}", words.organisation),
            text: format!("{title}\r\n{from}{}/admin/compliance?tab=approvals", self.site),
        });
        let sent = Smtp::open(rules, &self.site, Duration::from_secs(MAIL_STEP_SECONDS))
            .and_then(|mut smtp| smtp.send(&to, &mut || letter.take()));
        Ok(sent.is_ok_and(|outcome| outcome.trouble().is_none()))
    }
}
