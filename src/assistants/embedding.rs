//! Sends the passages of named channels to the embedding server. Each node keeps its own vectors.

use holdfast_api::{ApiError, App};
use holdfast_core::assistants::settings;
use holdfast_core::view::ViewError;
use holdfast_search::EmbeddingPlan;

use crate::failure::Failure;
use crate::limits::{EMBEDDING_BATCH, EMBEDDING_IDLE, EMBEDDING_RETRY, QUERY_EMBEDDING_WAIT};
use crate::model::Client;
use crate::{Assistants, retrieval};

fn client(service: &Assistants) -> Result<Option<Client>, ViewError> {
    settings::get(service.view())?.active_embeddings().map(|server| Client::new(service, server.clone())).transpose()
}

/// The model's identity and the vector of a question. `None`: words alone are used.
pub(crate) async fn of_query(service: &Assistants, text: &str) -> Option<(String, Vec<f32>)> {
    let client =
        client(service).ok()?.filter(|_| !text.is_empty() && service.app.search.embedding_status().passages > 0)?;
    let vectors = tokio::time::timeout(QUERY_EMBEDDING_WAIT, client.embed(&[text.to_owned()])).await;
    let vectors = vectors.unwrap_or_else(|_| Err(Failure::new("model_timeout")));
    note(service, vectors.as_ref().err());
    Some((client.identity(), vectors.ok()?.pop()?))
}

fn note(service: &Assistants, failure: Option<&Failure>) {
    let before = std::mem::replace(&mut *service.shared.embedding_failure.lock(), failure.map(Failure::redacted));
    if let Some(failure) = failure.filter(|_| before.is_none()) {
        tracing::warn!(code = failure.code, "cannot compute embeddings; questions use words alone");
    }
}

pub(crate) async fn keep_current(service: &Assistants) {
    loop {
        match embed_batch(service).await {
            Ok(true) => note(service, None),
            Ok(false) => tokio::time::sleep(EMBEDDING_IDLE).await,
            Err(failure) => {
                note(service, Some(&failure));
                tokio::time::sleep(EMBEDDING_RETRY).await;
            }
        }
    }
}

/// False: there was nothing to do.
async fn embed_batch(service: &Assistants) -> Result<bool, Failure> {
    let stored = settings::get(service.view())?;
    if stored.version > 1 && stored.embeddings.is_none() {
        // A plan without channels removes the vectors.
        let plan = EmbeddingPlan { model: "", channels: &[], accept: &|_, _| false };
        service.app.search.next_embedding_batch(service.view(), &plan, 0).map_err(ApiError::internal)?;
    }
    let Some(client) = client(service)?.filter(|_| service.app.node.accepting()) else { return Ok(false) };
    let model = client.identity();
    let next = move |app: &App| {
        let view = app.node.projection();
        let accept = |stream, seq| retrieval::is_findable(view, (stream, seq));
        let plan = EmbeddingPlan { model: &model, channels: &settings::embedded_channels(view)?, accept: &accept };
        app.search.next_embedding_batch(view, &plan, EMBEDDING_BATCH).map_err(ApiError::internal)
    };
    let Some(batch) = service.app.look(next).await? else { return Ok(false) };
    let vectors = match if batch.texts.is_empty() { Ok(Vec::new()) } else { client.embed(&batch.texts).await } {
        Err(failure) if may_be_due_to_input(&failure) => embed_singly(&client, &batch.texts).await?,
        vectors => vectors?,
    };
    service.app.look(move |app| app.search.store_embeddings(batch, &vectors).map_err(ApiError::internal)).await?;
    Ok(true)
}

fn may_be_due_to_input(failure: &Failure) -> bool {
    failure.is_overflow() || failure.code == "model_error"
}

/// llama.cpp fails a whole batch for one long passage. That one is halved, and skipped if it still fails while the server works.
async fn embed_singly(client: &Client, texts: &[String]) -> Result<Vec<Vec<f32>>, Failure> {
    let mut vectors = Vec::new();
    for text in texts {
        let mut result = client.embed(std::slice::from_ref(text)).await;
        if result.as_ref().is_err_and(may_be_due_to_input) {
            result = client.embed(&[text[..text.ceil_char_boundary(text.len() / 2)].to_owned()]).await;
        }
        if result.as_ref().is_err_and(may_be_due_to_input) {
            result = client.embed(&["test".to_owned()]).await.map(|_| vec![Vec::new()]);
        }
        vectors.extend(result?);
    }
    Ok(vectors)
}
