// The node's sentences about the disk on which it keeps files and batches.

export const hant = {
  store_disk_full: '{folder} 所在的磁碟已滿；請釋出一些空間，或刪除已儲存的檔案和批次',
  store_full: '已儲存的檔案和批次超過 {mebibytes} MiB；請刪除一些，或用更大的 --store-mb 啟動節點',
  store_read_only: '無法寫入 {folder}；請讓它可以寫入，或用 --data 選擇其他資料夾',
  store_damaged:
    '{folder} 裡的資料庫已損毀（{detail}）；請停止節點，從備份還原這個資料夾或把它移走，再啟動節點',
  store_too_new: '{folder} 是較新版本的 Murmur 寫入的；請升級，或用 --data 選擇其他資料夾',
  store_disk_failed: '無法使用 {folder}：{cause}；請檢查磁碟，或用 --data 選擇其他資料夾',
  store_in_use: '另一個節點正在使用 {folder}；請停止它，或用 --data 選擇其他資料夾',
  store_no_folder: '沒有可存放檔案和批次的資料夾，因為沒有設定 HOME；請用 --data 指定一個',
  stored_text_damaged: '儲存的文字在磁碟上被更動；請刪除它所屬的批次、回應或文件庫，再重新傳送',
  stored_file_damaged: '檔案 {id} 的內容已遺失，或在磁碟上被更動；請刪除它，再重新上傳',
  task_too_many_records: '檔案的記錄超過 {count} 筆；請把它分成幾個檔案',
  task_too_large: '加上提示之後，這個檔案的請求超過 {mebibytes} MiB；請縮短提示，或把檔案分成幾個',
};

export const hans = {
  store_disk_full: '{folder} 所在的磁盘已满；请释放一些空间，或删除已存储的文件和批次',
  store_full: '已存储的文件和批次超过 {mebibytes} MiB；请删除一些，或用更大的 --store-mb 启动节点',
  store_read_only: '无法写入 {folder}；请让它可以写入，或用 --data 选择其他文件夹',
  store_damaged:
    '{folder} 里的数据库已损坏（{detail}）；请停止节点，从备份恢复这个文件夹或把它移走，再启动节点',
  store_too_new: '{folder} 是较新版本的 Murmur 写入的；请升级，或用 --data 选择其他文件夹',
  store_disk_failed: '无法使用 {folder}：{cause}；请检查磁盘，或用 --data 选择其他文件夹',
  store_in_use: '另一个节点正在使用 {folder}；请停止它，或用 --data 选择其他文件夹',
  store_no_folder: '没有可存放文件和批次的文件夹，因为没有设置 HOME；请用 --data 指定一个',
  stored_text_damaged: '存储的文字在磁盘上被改动；请删除它所属的批次、响应或文档库，再重新发送',
  stored_file_damaged: '文件 {id} 的内容已丢失，或在磁盘上被改动；请删除它，再重新上传',
  task_too_many_records: '文件的记录超过 {count} 条；请把它分成几个文件',
  task_too_large: '加上提示之后，这个文件的请求超过 {mebibytes} MiB；请缩短提示，或把文件分成几个',
};
