// The node's sentences about background responses and repeated requests.

export const hant = {
  response_unknown:
    '沒有這個回應：節點只保存用 background: true 建立的回應，直到它們過期或被刪除，而且只給建立它們的 API 金鑰',
  response_routes: '回應可以用 GET 讀取、用 DELETE 刪除，或對它的 /cancel 用 POST 取消',
  response_deleted: '這個回應已被刪除',
  response_paused: '節點正在停止；它重新啟動後會完成這個回應，請到時再繼續串流',
  response_restarted:
    '這個回答曾被中斷，已用不同的文字重寫；請捨棄已讀到的內容，再取得整個回應，或用 starting_after={number} 串流新的文字',
  response_interrupted: '節點在處理這個回應時停止了 {count} 次；請查看它的記錄',
  response_waited: '這個回應等了一小時仍無法開始：{cause}',
  response_too_long: '這個回應的事件超過 {mebibytes} MiB；請設定 max_output_tokens',
  responses_too_many: '已有 {count} 個背景回應尚未完成；請等待或取消其中一些',
  idempotency_key_reused: '這個 Idempotency-Key 已用於另一個請求；請為每個請求使用新的值',
};

export const hans = {
  response_unknown:
    '没有这个响应：节点只保存用 background: true 创建的响应，直到它们过期或被删除，而且只给创建它们的 API 密钥',
  response_routes: '响应可以用 GET 读取、用 DELETE 删除，或对它的 /cancel 用 POST 取消',
  response_deleted: '这个响应已被删除',
  response_paused: '节点正在停止；它重新启动后会完成这个响应，请到时再继续读取',
  response_restarted:
    '这个回答曾被中断，已用不同的文字重写；请丢弃已读到的内容，再获取整个响应，或用 starting_after={number} 读取新的文字',
  response_interrupted: '节点在处理这个响应时停止了 {count} 次；请查看它的日志',
  response_waited: '这个响应等了一小时仍无法开始：{cause}',
  response_too_long: '这个响应的事件超过 {mebibytes} MiB；请设置 max_output_tokens',
  responses_too_many: '已有 {count} 个后台响应尚未完成；请等待或取消其中一些',
  idempotency_key_reused: '这个 Idempotency-Key 已用于另一个请求；请为每个请求使用新的值',
};
