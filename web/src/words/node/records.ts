// The node's sentences about the records of a user's file for a batch.

export const hant = {
  sheet_workbook: '這個檔案是活頁簿或壓縮檔，不是文字；請把工作表另存為 CSV UTF-8',
  sheet_document:
    '這個檔案是文件，沒有一筆筆的資料；請另存為純文字，或把它的資料夾交給 murmur batch',
  sheet_compressed: '這個檔案經過壓縮；請先解壓縮',
  sheet_rich_text: '這個檔案是 RTF 格式；請另存為純文字',
  sheet_not_text: '這不是以檔案編碼寫成的文字；請把檔案另存為 UTF-8',
  sheet_no_records: '檔案裡沒有資料；請確認檔案正確，而且表格的資料上方有一列欄名',
  sheet_one_json: "這個檔案是單一的 JSON 值，但每一行都必須是一個物件；可用 jq -c '.[]' 轉換清單",
  sheet_no_header: '表格的開頭沒有欄名列；請加上一列',
  sheet_no_column: '表格沒有「{column}」欄；第一列必須是欄名，目前有：{columns}',
  sheet_column_twice: '有兩欄都叫「{column}」；請替其中一欄改名',
  sheet_many_cells: '這一列有 {cells} 格，但表格只有 {columns} 欄；含有分隔符號的文字請加上引號',
  sheet_open_quote: '有一格以引號開頭卻沒有結束；請補上引號，格內的引號要寫兩次',
  sheet_not_object: '這一行不是有效的 JSON 物件；每一行請寫一個完整的物件',
  sheet_no_field: '缺少「{field}」欄位；請加上它，或指定別的欄位',
  sheet_empty_field: '「{field}」是空的，沒有可以問的內容',
  sheet_too_long: '這筆資料超過 {megabytes} MB；請把它拆開',
};

export const hans = {
  sheet_workbook: '这个文件是工作簿或压缩包，不是文本；请把工作表另存为 CSV UTF-8',
  sheet_document:
    '这个文件是文档，没有一条条的记录；请另存为纯文本，或把它的文件夹交给 murmur batch',
  sheet_compressed: '这个文件经过压缩；请先解压',
  sheet_rich_text: '这个文件是 RTF 格式；请另存为纯文本',
  sheet_not_text: '这不是以文件编码写成的文本；请把文件另存为 UTF-8',
  sheet_no_records: '文件里没有记录；请确认文件正确，而且表格的数据上方有一行列名',
  sheet_one_json: "这个文件是单个 JSON 值，但每一行都必须是一个对象；可用 jq -c '.[]' 转换列表",
  sheet_no_header: '表格的开头没有列名行；请加上一行',
  sheet_no_column: '表格没有“{column}”列；第一行必须是列名，目前有：{columns}',
  sheet_column_twice: '有两列都叫“{column}”；请给其中一列改名',
  sheet_many_cells: '这一行有 {cells} 格，但表格只有 {columns} 列；含有分隔符的文本请加上引号',
  sheet_open_quote: '有一格以引号开头却没有结束；请补上引号，格内的引号要写两次',
  sheet_not_object: '这一行不是有效的 JSON 对象；每一行请写一个完整的对象',
  sheet_no_field: '缺少“{field}”字段；请加上它，或指定别的字段',
  sheet_empty_field: '“{field}”是空的，没有可以问的内容',
  sheet_too_long: '这条记录超过 {megabytes} MB；请把它拆开',
};
