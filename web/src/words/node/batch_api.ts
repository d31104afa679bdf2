// The node's sentences about uploads to /v1/files, and about the requests of a batch.

export const hant = {
  upload_needs_form: '請求必須是表單（multipart/form-data）：curl -F purpose=batch -F file=@FILE',
  upload_malformed:
    '表單不完整，或與 Content-Type 中的 boundary 不符；請讓 HTTP 程式庫自行設定這個標頭',
  upload_needs_file: '表單必須恰好有一個名為 file 的部分',
  upload_empty: '檔案是空的；請選擇至少有一行的檔案',
  upload_too_large: '檔案超過了 {mib} MiB 的上限；請分割它',
  upload_broken_off: '上傳中斷了；請重新傳送檔案',
  upload_purpose_wrong: '請求檔案的 purpose 必須是 batch，其他檔案則是 user_data',
  upload_expiry_wrong:
    'expires_after[anchor] 必須是 created_at，expires_after[seconds] 必須是 {least} 到 {most} 的整數',
  stored_file_unknown: '這個節點沒有這個檔案：它已過期、已刪除，或屬於另一把金鑰；請重新上傳',
  batch_unknown: '這個節點沒有這個批次：它已過期、已刪除，或屬於另一把金鑰或另一個節點',
  batch_purpose_wrong:
    '這個檔案的用途是 {purpose}；請以 batch 用途上傳請求，或在 murmur.task 中說明要如何處理它',
  batch_no_results: '這個批次沒有結果，因為它的檔案無法使用；原因請見它的錯誤',
  batch_file_empty: '檔案中沒有請求；請每行寫一個',
  batch_file_utf16: '檔案是 UTF-16 編碼；請另存為 UTF-8',
  batch_file_too_long: '檔案中的請求超過 {count} 個；請分成幾個批次',
  batch_line_too_long: '這一行超過了 {mib} MiB 的上限；請縮短它',
  batch_line_not_utf8: '這一行不是有效的 UTF-8；請把檔案另存為 UTF-8',
  batch_line_not_json: '無法讀取這一行（{cause}）；請把每個請求寫成單獨一行的 JSON 物件',
  batch_id_needed: 'custom_id 必須是 1 到 {bytes} 個位元組的文字',
  batch_id_repeated: 'custom_id 與第 {line} 行相同；請給每個請求不同的值',
  batch_method_wrong: 'method 必須是 POST',
  batch_url_wrong: 'url 必須是這個批次的端點 {endpoint}',
  batch_body_needed: 'body 必須是請求本身，格式為 JSON 物件',
  batch_request_expired: '批次的時限已到，這個請求還沒完成；請放進新的批次',
  batch_request_cancelled: '這個請求完成前，批次就被取消了',
};

export const hans: typeof hant = {
  upload_needs_form: '请求必须是表单（multipart/form-data）：curl -F purpose=batch -F file=@FILE',
  upload_malformed:
    '表单不完整，或与 Content-Type 中的 boundary 不符；请让 HTTP 库自行设置这个标头',
  upload_needs_file: '表单必须恰好有一个名为 file 的部分',
  upload_empty: '文件是空的；请选择至少有一行的文件',
  upload_too_large: '文件超过了 {mib} MiB 的上限；请分割它',
  upload_broken_off: '上传中断了；请重新发送文件',
  upload_purpose_wrong: '请求文件的 purpose 必须是 batch，其他文件则是 user_data',
  upload_expiry_wrong:
    'expires_after[anchor] 必须是 created_at，expires_after[seconds] 必须是 {least} 到 {most} 的整数',
  stored_file_unknown: '这个节点没有这个文件：它已过期、已删除，或属于另一个密钥；请重新上传',
  batch_unknown: '这个节点没有这个批次：它已过期、已删除，或属于另一个密钥或另一个节点',
  batch_purpose_wrong:
    '这个文件的用途是 {purpose}；请以 batch 用途上传请求，或在 murmur.task 中说明要如何处理它',
  batch_no_results: '这个批次没有结果，因为它的文件无法使用；原因请见它的错误',
  batch_file_empty: '文件中没有请求；请每行写一个',
  batch_file_utf16: '文件是 UTF-16 编码；请另存为 UTF-8',
  batch_file_too_long: '文件中的请求超过 {count} 个；请分成几个批次',
  batch_line_too_long: '这一行超过了 {mib} MiB 的上限；请缩短它',
  batch_line_not_utf8: '这一行不是有效的 UTF-8；请把文件另存为 UTF-8',
  batch_line_not_json: '无法读取这一行（{cause}）；请把每个请求写成单独一行的 JSON 对象',
  batch_id_needed: 'custom_id 必须是 1 到 {bytes} 个字节的文字',
  batch_id_repeated: 'custom_id 与第 {line} 行相同；请给每个请求不同的值',
  batch_method_wrong: 'method 必须是 POST',
  batch_url_wrong: 'url 必须是这个批次的端点 {endpoint}',
  batch_body_needed: 'body 必须是请求本身，格式为 JSON 对象',
  batch_request_expired: '批次的时限已到，这个请求还没完成；请放进新的批次',
  batch_request_cancelled: '这个请求完成前，批次就被取消了',
};
