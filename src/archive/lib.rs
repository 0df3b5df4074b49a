//! Archives of chat history: the export format, and readers for the exports of Mattermost and Slack. Never uses the network.

pub mod model;
