//! Comma-separated phrases in English, and in simplified and traditional Chinese. Case, width, punctuation and repeated characters make
//! no difference.

/// Greetings, and openers that announce a question.
pub(super) const GREETINGS: &str = "\
    hi, hello, hey, hiya, howdy, yo, greetings, morning, afternoon, evening, good morning, good afternoon, \
    good evening, good day, how are you, how are you doing, hows it going, are you there, you there, \
    anyone there, anybody there, anyone here, is anyone there, is anybody there, excuse me, sorry to bother you, \
    quick question, a quick question, one more question, one more thing, another question, i have a question, \
    i have a quick question, i have another question, can i ask a question, can i ask something, can you help, \
    can you help me, could you help me, i need help, help, nihao, 你好, 您好, 你们好, 大家好, 老师好, 嗨, 哈喽, \
    哈啰, 哈囉, 喂, 早, 早安, 早上好, 上午好, 中午好, 下午好, 晚上好, 在吗, 在嗎, 在么, 在嘛, 在不, 在不在, \
    在线吗, 还在吗, 有人吗, 有人嗎, 有人在吗, 请问, 請問, 请教, 咨询, 问一下, 问下, 想问, 我想问, 想请问, 想咨询, \
    我想咨询, 问个问题, 请教个问题, 请教一个问题, 咨询个问题, 有个问题, 我有个问题, 还有个问题, 还有一个问题, \
    打扰一下, 打扰下, 打擾一下, 帮个忙";

/// Thanks, and reports of success.
pub(super) const THANKS: &str = "\
    thanks, thank you, thank u, thankyou, thx, thanx, thks, tks, tnx, ty, tysm, tyvm, 3q, 3ks, cheers, \
    many thanks, appreciated, appreciate it, i appreciate it, that helps, that helped, that was helpful, helpful, \
    that worked, that works, it works, it worked, works now, its working, that fixed it, that did it, solved, \
    problem solved, xiexie, 谢谢, 謝謝, 多谢, 多謝, 感谢, 感謝, 感激, 感恩, 蟹蟹, 辛苦, 麻烦了, 麻烦你了, \
    麻烦您了, 有劳, 费心了, 解决了, 已解决, 已经解决, 问题解决了, 问题已解决, 搞定, 可以了, 好了, 帮大忙了";

/// Farewells.
pub(super) const FAREWELLS: &str = "\
    bye, goodbye, byebye, see you, good night, take care, have a nice day, have a good day, have a great day, \
    have a good one, 再见, 再見, 拜拜, 晚安, 回见";

/// Acknowledgements that agree to nothing.
pub(super) const NOTED: &str = "\
    got it, i got it, gotcha, i see, understood, noted, makes sense, will do, ill try, ill try that, ill try it, \
    let me try, let me check, one moment, great, perfect, cool, nice, good, awesome, excellent, brilliant, \
    amazing, sorry, no problem, no worries, np, lol, haha, hahaha, hm, oh, ah, 收到, 明白, 知道了, 我知道了, \
    我明白了, 了解, 瞭解, 懂了, 清楚了, 晓得了, 原来如此, 这样啊, 我试试, 我先试试, 我去试试, 我看看, 稍等, \
    太好了, 很好, 棒, 赞, 讚, 厉害, 不错, 没问题, 不好意思, 抱歉, 对不起, 打扰了, 哦, 噢, 喔, 哈哈, 嘿嘿";

/// Acknowledgements that accept an offer.
pub(super) const OKAY: &str = "\
    ok, okay, okey, okie, okok, k, alright, all right, fine, sounds good, 好, 好的, 好滴, 好哒, 好嘞, 好咧, 行, \
    可以, 嗯, 恩";

/// Explicit agreement.
pub(super) const YES: &str = "\
    yes, y, yeah, yea, yep, yup, sure, of course, please do, go ahead, i would, i do, 是, 是的, 对, 对的, 對, 要, \
    要的, 需要, 需要的, 我需要, 确认, 確認, 确定, 转, 轉, 转接, 帮我转";

/// A bare no, which may also negate the next phrase.
pub(super) const NO: &str = "\
    no, n, nope, nah, 不, 否";

/// Nothing more is wanted.
pub(super) const DECLINE: &str = "\
    no need, not now, not yet, never mind, nevermind, nvm, thats all, that is all, nothing else, all good, \
    im good, im fine, 不用, 不要, 不必, 不需要, 不转, 先不用, 还是不用, 暂时不用, 暂时不需要, 算了, 没事, 沒事, 没有了, \
    没了, 没有其他问题";

/// Words that add nothing to another phrase.
pub(super) const FILLERS: &str = "\
    please, pls, plz, so, very, much, a lot, a bunch, a million, really, again, anyway, and, then, now, thats, \
    there, all, everyone, team, guys, mate, in advance, for your help, for the help, for helping, for the info, \
    for the answer, for the quick reply, for that, for your time, 啊, 呀, 啦, 了, 吧, 呢, 哟, 哇, 嘞, 咯, 那, 你, \
    您, 你们, 大家, 亲, 老师, 非常, 十分, 万分, 太, 很, 真, 请, 請, 麻烦, 一下, 下, 的帮助, 的解答, 的回复, 帮忙, \
    解答";

/// A request for a person, if the message says nothing else.
pub(super) const PERSON: &str = "\
    human, a human, human agent, agent, live agent, person, real person, a real person, operator, representative, \
    customer service, i want a human, i need a human, i want a person, i need a person, 人工, 人工服务, 真人, \
    找人工, 找客服, 转客服, 我要人工, 我要找人工";

/// A request for a person, anywhere in a message.
pub(super) const REQUESTS: &str = "\
    转人工, 转接人工, 人工客服, talk to a person, talk to a human, talk to a real person, talk to an agent, \
    talk to someone, speak to a person, speak to a human, speak to a real person, speak to an agent, \
    speak to someone, speak with a person, speak with a human";

/// What turns a request down when it comes directly before it.
pub(super) const NEGATIONS: &str = "\
    不用, 不要, 不必, 不想, 不需要, 无需, 别, 先不, dont want to, do not want to, dont need to, do not need to, \
    no need to";

/// Emoji as the shortcodes of chat apps, and emoticons with letters.
pub(super) const FRIENDLY_EMOJI: &str = "\
    :+1:, :thumbsup:, :pray:, :smile:, :ok_hand:, :d, +1, [微笑], [强], [抱拳], [握手], [玫瑰], [呲牙], [合十], \
    [愉快], [爱心]";

/// Symbols that ask for more help.
pub(super) const UNHAPPY: [&str; 11] = ["👎", "😡", "😠", "😭", "😢", "😞", "😕", "❓", "❌", "🆘", ":("];
