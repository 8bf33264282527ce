//! The replies to a request, with their types and as they travel.

use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{self, DeserializeOwned},
    ser,
};

use super::{Figures, Request, Unread};

/// A reply to a request of the type `R`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply<R: Request> {
    /// The progress of a search. More replies follow.
    Progress(Figures),
    /// A part of the result. More replies follow.
    Partial(R::Partial),
    /// The result.
    Done(R::Output),
    /// The request failed. The reason is a sentence fragment.
    Failed(String),
}

/// A [`Reply`] whose content is encoded. Only the code that made the request links in its decoder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnyReply {
    /// The worker is ready for requests. Sent at startup with ticket 0.
    Ready,
    /// See [`Reply::Progress`].
    Progress(Figures),
    /// See [`Reply::Partial`].
    Partial(Vec<u8>),
    /// See [`Reply::Done`].
    Done(Vec<u8>),
    /// See [`Reply::Failed`].
    Failed(String),
}

/// The partial result of a request that has none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Never {}

/// A value that travels as JSON, because postcard cannot encode a flattened struct or an omitted
/// field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Json<T>(pub T);

impl<R: Request> Reply<R> {
    /// Returns the result or the reason for a failure, unless more replies follow.
    pub fn result(self) -> Option<Result<R::Output, String>> {
        match self {
            Self::Progress(_) | Self::Partial(_) => None,
            Self::Done(output) => Some(Ok(output)),
            Self::Failed(why) => Some(Err(why)),
        }
    }

    /// Encodes the content.
    pub fn encode(self) -> AnyReply {
        let encoded = match self {
            Self::Progress(figures) => Ok(AnyReply::Progress(figures)),
            Self::Partial(part) => postcard::to_vec(&part).map(AnyReply::Partial),
            Self::Done(output) => postcard::to_vec(&output).map(AnyReply::Done),
            Self::Failed(why) => Ok(AnyReply::Failed(why)),
        };
        encoded.unwrap_or_else(|_| AnyReply::Failed(Unread::Garbled.to_string()))
    }
}

impl<R: Request> From<Result<R::Output, String>> for Reply<R> {
    fn from(result: Result<R::Output, String>) -> Self {
        result.map_or_else(Self::Failed, Self::Done)
    }
}

impl AnyReply {
    /// Returns whether this is the final reply to its request.
    pub const fn is_last(&self) -> bool {
        !matches!(self, Self::Progress(_) | Self::Partial(_))
    }

    /// Decodes the content of a reply to a request of the type `R`.
    pub fn decode<R: Request>(self) -> Reply<R> {
        let decoded = match self {
            Self::Ready => None,
            Self::Progress(figures) => Some(Reply::Progress(figures)),
            Self::Partial(bytes) => postcard::from_bytes(&bytes).ok().map(Reply::Partial),
            Self::Done(bytes) => postcard::from_bytes(&bytes).ok().map(Reply::Done),
            Self::Failed(why) => Some(Reply::Failed(why)),
        };
        decoded.unwrap_or_else(|| Reply::Failed(Unread::Garbled.to_string()))
    }
}

impl<T: Serialize> Serialize for Json<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serde_json::to_string(&self.0).map_err(ser::Error::custom)?.serialize(serializer)
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Json<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        serde_json::from_str(&String::deserialize(deserializer)?)
            .map(Self)
            .map_err(de::Error::custom)
    }
}
