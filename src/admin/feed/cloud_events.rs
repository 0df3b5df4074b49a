//! Events of the feed in the JSON format of CloudEvents 1.0.

use data_encoding::HEXLOWER;
use holdfast_api::ApiError;
use holdfast_base::clock::now_ms;
use holdfast_core::feed::read::{self, Record};
use holdfast_core::feed::row::Cursor;
use serde_json::json;

use crate::AdminState;

/// Some events, and the cursor after them.
pub(crate) struct Batch {
    pub(crate) events: Vec<String>,
    /// The cursor after each event.
    pub(crate) cursors: Vec<Cursor>,
    pub(crate) cursor: Cursor,
}

/// Only `data` holds users' text, and it is JSON already.
fn render(attributes: &str, id: &str, Record { cursor, at_ms, channel, json, .. }: &Record) -> String {
    let kind = json.strip_prefix(r#"{"event":""#).and_then(|rest| rest.split('"').next()).unwrap_or_default();
    let time = jiff::Timestamp::from_millisecond(*at_ms as i64).unwrap_or_default();
    let subject = if *channel == 0 { String::new() } else { format!(r#""subject":"{channel}","#) };
    format!(
        r#"{{{attributes},"id":"{id}","type":"{kind}","time":"{time:.3}",{subject}"cursor":"{cursor}","data":{json}}}"#
    )
}

/// A page of events after a cursor. A gap is an event of its own. Blocks.
pub(crate) fn after(app: &AdminState, cursor: Cursor) -> Result<Batch, ApiError> {
    let (view, installation) = (app.node.projection(), HEXLOWER.encode(&app.cluster));
    let mut attributes =
        format!(r#""specversion":"1.0","source":"/holdfast/{installation}","datacontenttype":"application/json""#);
    attributes.extend(holdfast_core::sites::own(view)?.map(|site| format!(r#","site":{}"#, site.number)));
    let page = read::page(view, cursor, crate::limits::FEED_PAGE_EVENTS_MAX)?;
    let gap = page.gap.map(|reason| {
        let json = format!(r#"{{"event":"feed.gap","reason":{},"after":"{cursor}"}}"#, json!(reason));
        let record = Record { cursor: page.cursor, place: 0, at_ms: now_ms(), channel: 0, json };
        render(&attributes, &format!("gap-{cursor}-{}", page.cursor.index), &record)
    });
    let events = page
        .records
        .iter()
        .map(|record| render(&attributes, &format!("{}-{}", record.cursor.entry, record.place), record));
    let cursors =
        page.gap.map(|_| page.cursor).into_iter().chain(page.records.iter().map(|record| record.cursor)).collect();
    Ok(Batch { events: gap.into_iter().chain(events).collect(), cursors, cursor: page.cursor })
}
