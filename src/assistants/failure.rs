//! Why a request to a model failed: a stable code, and a sentence in each language.

use axum::http::StatusCode;
use holdfast_api::ApiError;
use serde::Serialize;
use utoipa::ToSchema;

use crate::language::Language;

#[rustfmt::skip]
const SENTENCES: &[(&str, &str, &str)] = &[
    ("ai_off", "AI is turned off. An administrator can turn it on.", "AI 功能未开启，请联系管理员。"),
    ("ai_not_allowed", "This conversation is closed to AI.", "此会话已禁止使用 AI。"),
    ("ai_quota", "You have used all your AI requests for today.", "您今天的 AI 使用次数已用完。"),
    ("ai_busy", "Too many requests are waiting. Try again later.", "排队的请求过多，请稍后重试。"),
    ("ai_expired", "The question waited for more than 15 minutes. Ask again.", "问题等待已超过 15 分钟，请重新提问。"),
    ("source_unavailable", "A source was deleted or is no longer accessible. Ask again.", "有来源已被删除或无法访问，请重新提问。"),
    ("forbidden", "You do not have permission to use this assistant.", "您没有使用此助手的权限。"),
    ("model_not_allowed", "The model server's address is not among the allowed addresses.", "模型服务器的地址不在允许的地址列表中。"),
    ("model_rehearsal", "This server is a rehearsal, and contacts no model server.", "本服务器是模拟恢复的副本，不会连接模型服务器。"),
    ("model_unknown_host", "The model server's host name cannot be resolved.", "无法解析模型服务器的主机名。"),
    ("model_unreachable", "The model server cannot be reached.", "无法连接模型服务器。"),
    ("model_certificate", "The model server's certificate is not trusted.", "模型服务器的证书不受信任。"),
    ("model_timeout", "The model did not answer in time. Try again later.", "模型未在规定时间内回答，请稍后重试。"),
    ("model_broken", "The connection to the model server broke. Try again.", "与模型服务器的连接已中断，请重试。"),
    ("model_protocol", "The model server does not speak the OpenAI-style API.", "模型服务器的响应不符合 OpenAI 兼容接口。"),
    ("model_key", "The model server rejected the API key.", "模型服务器拒绝了 API 密钥。"),
    ("model_not_found", "The model server does not have this model.", "模型服务器上没有此模型。"),
    ("model_wrong_path", "The model server's URL is wrong. It usually ends in /v1.", "模型服务器的地址有误，通常应以 /v1 结尾。"),
    ("model_loading", "The model is still loading. Try again shortly.", "模型正在加载，请稍后重试。"),
    ("model_overloaded", "The model server is overloaded. Try again later.", "模型服务器繁忙，请稍后重试。"),
    ("model_quota", "The API key has used up its quota at the model server.", "API 密钥在模型服务器上的额度已用完。"),
    ("model_context", "The request is too long for the model's context.", "请求超出了模型的上下文长度。"),
    ("model_truncated", "The model server cut the prompt: its context is smaller than the configured size.", "模型服务器截断了提示词：其上下文长度小于设置的值。"),
    ("model_reasoning_only", "The model used all its tokens for reasoning and wrote no answer.", "模型的输出额度全部用于思考，没有给出回答。"),
    ("model_empty", "The model wrote an empty answer.", "模型的回答为空。"),
    ("model_error", "The model server reported an error.", "模型服务器返回了错误。"),
];

/// A failure of a request to a model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = ModelFailure)]
pub(crate) struct Failure {
    pub(crate) code: String,
    /// In a connection test it includes the server's own message.
    pub(crate) detail: String,
}

impl Failure {
    pub(crate) fn new(code: &str) -> Self {
        Self { code: code.to_owned(), detail: sentence(code, Language::English).to_owned() }
    }

    pub(crate) fn because(self, cause: &str) -> Self {
        Self { detail: format!("{} {cause:.300}", self.detail), ..self }
    }

    /// Without the server's message, which may quote the prompt.
    pub(crate) fn redacted(&self) -> Self {
        Self::new(&self.code)
    }

    pub(crate) fn is_overflow(&self) -> bool {
        matches!(&*self.code, "model_context" | "model_truncated")
    }
}

impl<E: Into<ApiError>> From<E> for Failure {
    fn from(error: E) -> Self {
        Self::new(error.into().code())
    }
}

pub(crate) fn sentence(code: &str, language: Language) -> &'static str {
    let found = SENTENCES.iter().find(|(known, ..)| *known == code);
    let (_, english, chinese) = found.unwrap_or(&("", "The request could not be answered.", "无法回答此请求。"));
    language.pick(english, chinese)
}

/// The question and the instructions leave no room for any input.
pub(crate) fn too_long() -> Failure {
    Failure::new("model_context")
}

/// Refuses a request before it is queued.
pub(crate) fn refusal(status: StatusCode, code: &'static str) -> ApiError {
    ApiError::new(status, code, sentence(code, Language::English))
}
