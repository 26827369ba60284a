// The errors of a live cluster and of its recording. translate.ts describes the format.

export const LIVE_ERRORS: Record<string, string> = {
  // Request faults
  "$1; use Kafka's name, such as Produce or OffsetCommit": "$1；请使用 Kafka 中的名称，例如 Produce 或 OffsetCommit",
  "$1; use Kafka's name or code, such as REQUEST_TIMED_OUT or 7":
    "$1；请使用 Kafka 的错误名称或错误码，例如 REQUEST_TIMED_OUT 或 7",
  "there is no error `$1`": "没有名为 `$1` 的错误",
  "$1 (it has $2)": "$1（其中含有$2）",
  "$1 is not the code of an error; use a name such as NOT_LEADER_OR_FOLLOWER":
    "$1 不是错误码，请使用 NOT_LEADER_OR_FOLLOWER 这样的名称",
  "an `error` fault needs `api` to be one of $1": "`error` 故障的 `api` 必须是其中之一：$1",
  "an `error` fault needs `error`, a name such as NOT_LEADER_OR_FOLLOWER":
    "`error` 故障需要错误名称，例如 NOT_LEADER_OR_FOLLOWER",
  "`times` must be a whole number from 1 to $1, or $2": "`times` 必须是 1 到 $1 的整数，或 $2",
  "`$1` must be a whole number from 0 to $2, not `$3`": "`$1` 必须是 0 到 $2 的整数，不能是 `$3`",
  "`topic` must be one name of ASCII letters, digits, `.`, `_` and `-`, not `$1`":
    "`topic` 只能是一个由英文字母、数字、`.`、`_` 和 `-` 组成的名称，不能是 `$1`",
  "brokers do not serve $1 requests, so none can match": "broker 不处理 $1 请求，因此无法匹配",
  "$1 requests have no $2, so none can match; use `clientId` instead of `$3`":
    "$1 请求不含 $2，因此无法匹配；请用 `clientId` 代替 `$3`",
  "there is no broker $1; the brokers are $2": "没有 broker $1，现有的是 $2",
  // Actions
  "a cluster with real clients cannot get another broker": "供真实客户端使用的集群不能再添加 broker",
  // Recordings
  "this recording is damaged, or was made by another build of steplog than this page":
    "录制内容已损坏，或者录制它的 steplog 与本页面不是同一次构建",
  "The recording stopped because $1 exceed $2 MiB. The cluster keeps serving; start a new one to record again.":
    "录制已停止，因为 $1 超过了 $2 MiB。集群仍在服务；要重新录制，请启动新的集群。",
  "the compressed requests": "压缩后的请求",
  "the requests": "请求",
  "the brokers' logs": "broker 的日志",
};
