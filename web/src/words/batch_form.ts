// The texts of the form for a new batch.

export const en = {
  newBatch: 'New batch',
  aboutBatches:
    'Have the same thing done with many texts: sort, translate or shorten each. Your devices ' +
    'share the work, and go on when you close this page.',
  dropForBatch: 'Drop a file to make a batch of it',
  dropOrChoose: 'Drop a table (CSV), a file with one text on each line, or JSON lines.',
  chooseFile: 'Choose a file',
  otherFile: 'Choose another file',
  pasteLines: 'Paste lines',
  yourLines: 'Your texts, one on each line',
  linesExample: 'The parcel came a day early.\nThe lid broke after a week.',
  readAs: 'Read as',
  fileKinds: {
    lines: 'One text on each line',
    csv: 'A table with a header (CSV)',
    jsonl: 'JSON lines',
    requests: 'Finished requests (OpenAI)',
  },
  notUnicode: 'If the letters below look wrong, choose another encoding:',
  firstRows: 'The first rows',
  whichColumn: 'Which column has the text?',
  allColumns: 'All columns',

  oneFile: 'A batch takes one file. Give them one after the other.',
  notAFile: (name: string) => `${name} is a folder, or cannot be opened. Choose a single file.`,
  emptyFile: (name: string) => `${name} is empty. Choose a file with some text.`,
  noPreview: 'The device that serves this page has not read the file. Try again in a moment.',
  notPlainText: (name: string) =>
    `${name} is not plain text. If it is a spreadsheet, save it as CSV, and choose that file.`,
  tooMuch: (size: string, most: string) =>
    `This file has ${size}, and the limit is ${most}. Split it into several batches.`,
  fileChanged: (name: string) => `${name} was changed or moved. Choose it again.`,
  noTextsYet: 'Choose a file or paste some lines first.',
  faults: {
    pasted: 'Paste or type at least one line.',
    prompt: 'Say what is to be done with each text.',
    labels: 'Give at least two different labels.',
    schema: 'This is not a JSON object. Check its braces, quotes and commas.',
  },

  whatToDo: 'What is to be done with each text?',
  promptExample: 'For example: Is this customer happy?',
  promptHint: (place: string) =>
    `Each text follows your words. To put it somewhere within them, write ${place} there.`,
  rowHint: (place: string) =>
    `Each row follows your words. To use only some columns, name them there, such as ${place}.`,
  strayName: (stray: string, place: string) =>
    `Your texts have no column ${stray}. Write ${place} for the text, or {${stray}} to keep ` +
    'the braces.',
  answerForm: 'What kind of answer?',
  answerForms: { text: 'Free text', labels: 'One of my labels', schema: 'JSON' },
  answerFormHints: {
    text: 'For translations, summaries and replies.',
    labels: 'For sorting. No other answer is possible.',
    schema: 'For programs. Each answer follows your schema.',
  },
  labels: 'Labels',
  labelsExample: 'happy, unhappy, unclear',
  labelsHint: 'Put commas between them, or each on its own line.',
  quoted: (text: string) => `“${text}”`,
  labelsAre: (labels: string) => `The labels are ${labels}.`,
  schema: 'JSON schema',
  whichModels: 'Which models may answer?',
  modelChoices: {
    agreeing: 'Those that agree with the best one',
    any: 'Any model',
    best: 'Only the best one',
  },
  modelChoiceHints: {
    agreeing:
      'A weaker model helps only if it answers a sample as the best one does. Longer texts ' +
      'cannot be compared, so the best one writes them.',
    any: 'The fastest way. Weaker models may make more mistakes.',
    best: 'The slowest way. Devices with other models do not help.',
  },
  startBatch: 'Start',
};

export const hant: typeof en = {
  newBatch: '新批次',
  aboutBatches:
    '對許多段文字做同一件事，例如逐一分類、翻譯或摘要。你的裝置會分擔工作，關閉這個頁面後也會繼續。',
  dropForBatch: '放開檔案，用它建立批次',
  dropOrChoose: '把表格（CSV）、每行一段文字的檔案或 JSONL 檔案拖到這裡。',
  chooseFile: '選擇檔案',
  otherFile: '選擇其他檔案',
  pasteLines: '貼上文字',
  yourLines: '你的文字，每行一段',
  linesExample: '包裹提早一天送到。\n蓋子用了一週就壞了。',
  readAs: '讀取方式',
  fileKinds: {
    lines: '每行一段文字',
    csv: '有標題列的表格（CSV）',
    jsonl: 'JSONL',
    requests: '現成的請求（OpenAI）',
  },
  notUnicode: '如果下面是亂碼，請換一種編碼：',
  firstRows: '開頭幾筆',
  whichColumn: '文字在哪個欄位？',
  allColumns: '所有欄位',

  oneFile: '一個批次只能用一個檔案。請逐一提供。',
  notAFile: (name) => `${name} 是資料夾，或無法開啟。請選擇單一檔案。`,
  emptyFile: (name) => `${name} 是空的。請選擇有文字的檔案。`,
  noPreview: '提供此頁面的裝置沒有讀取這個檔案。請稍後再試。',
  notPlainText: (name) => `${name} 不是純文字。如果是試算表，請另存為 CSV 後再選擇。`,
  tooMuch: (size, most) => `這個檔案有 ${size}，上限是 ${most}。請分成幾個批次。`,
  fileChanged: (name) => `${name} 已被修改或移動。請重新選擇。`,
  noTextsYet: '請先選擇檔案或貼上文字。',
  faults: {
    pasted: '請貼上或輸入至少一行。',
    prompt: '請說明要如何處理每段文字。',
    labels: '請提供至少兩個不同的標籤。',
    schema: '這不是 JSON 物件。請檢查括號、引號和逗號。',
  },

  whatToDo: '要如何處理每段文字？',
  promptExample: '例如：這位顧客滿意嗎？',
  promptHint: (place) => `每段文字會接在你的指示後面。若要放在指示中間，請在該處寫上 ${place}。`,
  rowHint: (place) => `整筆資料會接在你的指示後面。若只用部分欄位，請在指示中寫出，例如 ${place}。`,
  strayName: (stray, place) =>
    `你的資料沒有 ${stray} 欄位。請用 ${place} 代表文字；若要保留大括號，請寫 {${stray}}。`,
  answerForm: '要哪一種答案？',
  answerForms: { text: '自由文字', labels: '我的標籤之一', schema: 'JSON' },
  answerFormHints: {
    text: '適合翻譯、摘要和回覆。',
    labels: '適合分類。不會出現其他答案。',
    schema: '供程式使用。每個答案都符合你的結構描述。',
  },
  labels: '標籤',
  labelsExample: '滿意、不滿意、不確定',
  labelsHint: '用逗號或頓號分隔，或每行一個。',
  quoted: (text) => `「${text}」`,
  labelsAre: (labels) => `標籤是${labels}。`,
  schema: 'JSON 結構描述',
  whichModels: '哪些模型可以回答？',
  modelChoices: { agreeing: '與最佳模型一致的模型', any: '任何模型', best: '只用最佳模型' },
  modelChoiceHints: {
    agreeing:
      '較弱的模型要在抽樣中與最佳模型答得一樣，才會參與。較長的文字無法比對，由最佳模型撰寫。',
    any: '最快。較弱的模型可能出更多錯。',
    best: '最慢。使用其他模型的裝置不會參與。',
  },
  startBatch: '開始',
};

export const hans: typeof en = {
  newBatch: '新批次',
  aboutBatches:
    '对许多段文字做同一件事，例如逐一分类、翻译或摘要。你的设备会分担工作，关闭这个页面后也会继续。',
  dropForBatch: '松开文件，用它创建批次',
  dropOrChoose: '把表格（CSV）、每行一段文字的文件或 JSONL 文件拖到这里。',
  chooseFile: '选择文件',
  otherFile: '选择其他文件',
  pasteLines: '粘贴文字',
  yourLines: '你的文字，每行一段',
  linesExample: '包裹提前一天送到。\n盖子用了一周就坏了。',
  readAs: '读取方式',
  fileKinds: {
    lines: '每行一段文字',
    csv: '有表头的表格（CSV）',
    jsonl: 'JSONL',
    requests: '现成的请求（OpenAI）',
  },
  notUnicode: '如果下面是乱码，请换一种编码：',
  firstRows: '开头几行',
  whichColumn: '文字在哪一列？',
  allColumns: '所有列',

  oneFile: '一个批次只能用一个文件。请逐一提供。',
  notAFile: (name) => `${name} 是文件夹，或无法打开。请选择单个文件。`,
  emptyFile: (name) => `${name} 是空的。请选择有文字的文件。`,
  noPreview: '提供此页面的设备没有读取这个文件。请稍后再试。',
  notPlainText: (name) => `${name} 不是纯文本。如果是电子表格，请另存为 CSV 后再选择。`,
  tooMuch: (size, most) => `这个文件有 ${size}，上限是 ${most}。请分成几个批次。`,
  fileChanged: (name) => `${name} 已被修改或移动。请重新选择。`,
  noTextsYet: '请先选择文件或粘贴文字。',
  faults: {
    pasted: '请粘贴或输入至少一行。',
    prompt: '请说明要如何处理每段文字。',
    labels: '请提供至少两个不同的标签。',
    schema: '这不是 JSON 对象。请检查括号、引号和逗号。',
  },

  whatToDo: '要如何处理每段文字？',
  promptExample: '例如：这位顾客满意吗？',
  promptHint: (place) => `每段文字会接在你的指示后面。若要放在指示中间，请在该处写上 ${place}。`,
  rowHint: (place) => `整行数据会接在你的指示后面。若只用部分列，请在指示中写出，例如 ${place}。`,
  strayName: (stray, place) =>
    `你的数据没有 ${stray} 列。请用 ${place} 代表文字；若要保留大括号，请写 {${stray}}。`,
  answerForm: '要哪一种答案？',
  answerForms: { text: '自由文本', labels: '我的标签之一', schema: 'JSON' },
  answerFormHints: {
    text: '适合翻译、摘要和回复。',
    labels: '适合分类。不会出现其他答案。',
    schema: '供程序使用。每个答案都符合你的结构定义。',
  },
  labels: '标签',
  labelsExample: '满意、不满意、不确定',
  labelsHint: '用逗号或顿号分隔，或每行一个。',
  quoted: (text) => `“${text}”`,
  labelsAre: (labels) => `标签是${labels}。`,
  schema: 'JSON 结构定义',
  whichModels: '哪些模型可以回答？',
  modelChoices: { agreeing: '与最佳模型一致的模型', any: '任何模型', best: '只用最佳模型' },
  modelChoiceHints: {
    agreeing:
      '较弱的模型要在抽样中与最佳模型答得一样，才会参与。较长的文字无法比对，由最佳模型撰写。',
    any: '最快。较弱的模型可能出更多错。',
    best: '最慢。使用其他模型的设备不会参与。',
  },
  startBatch: '开始',
};
