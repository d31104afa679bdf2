// The texts around all views, and those for a node that cannot be used.

export const en = {
  language: 'English',
  ask: 'Ask',
  devices: 'Devices',
  newChat: 'New chat',
  chats: 'Chats',
  allChats: (count: number) => `Chats (${count})`,
  deleteChat: (title: string) => `Delete the chat “${title}”? This cannot be undone.`,
  noChats: 'Your chats stay in this browser.',
  searchChats: 'Search chats',
  noChatFound: 'No chat has these words.',
  chatTools: 'Move or keep chats',
  exportChats: 'Export all chats',
  importChats: 'Import chats',
  exportHas: 'The file has the texts, also of earlier versions, the pictures and the documents.',
  exportLacks: (names: string) => `These documents are gone or too large for the file: ${names}.`,
  attachLost: (names: string) => `No longer attached: ${names}.`,
  imported: (added: number, present: number) =>
    `Chats imported: ${added}. Already here: ${present}.`,
  noChatFile: (name: string) =>
    `Nothing was imported: ${name} is damaged, or was not exported from this page.`,
  fromFile: 'Imported',
  keepChats: 'Keep what the model has read over restarts',
  keptChatsStay:
    'Long chats then go on at once. Their text stays on this device for 30 days, in files that ' +
    'only you can read. Deleting the chat, switching this off, or murmur forget erases it.',
  remove: 'Delete',
  close: 'Close',
  theme: 'Light or dark',
  speaks: 'Language',

  unreachable: 'The node does not answer. Is Murmur still running?',
  brokeOff: 'The connection broke off.',
  tooBig: 'This picture cannot be read.',
  noRoom: 'The browser has no room to keep this chat.',
  needsKey: 'This node needs a key.',
  key: 'Key',
  useKey: 'Use this key',
  wrongKey: 'The node does not accept this key.',

  lost: 'No connection to the node. Trying again.',
  lostOnPhone:
    'No connection to the node. Trying again. If its owner has ended or renewed the link, ' +
    'scan its code again.',
  oneMoment: 'One moment ...',
  /** Joins sentences. */
  sentences: (all: string[]) => all.join(' '),
  /** Joins the clauses of a line. */
  clauses: (all: string[]) => all.join(', '),
};

export const hant: typeof en = {
  language: '繁體中文',
  ask: '提問',
  devices: '裝置',
  newChat: '新對話',
  chats: '對話',
  allChats: (count) => `對話（${count}）`,
  deleteChat: (title) => `要刪除對話「${title}」嗎？刪除後無法復原。`,
  noChats: '對話只保存在這個瀏覽器中。',
  searchChats: '搜尋對話',
  noChatFound: '沒有對話包含這些字詞。',
  chatTools: '搬移或保留對話',
  exportChats: '匯出所有對話',
  importChats: '匯入對話',
  exportHas: '檔案包含文字（含先前的版本）、圖片和附加的文件。',
  exportLacks: (names) => `這些文件已遺失，或放不進檔案：${names}。`,
  attachLost: (names) => `已不再附加：${names}。`,
  imported: (added, present) => `已匯入 ${added} 個對話，${present} 個原本就在這裡。`,
  noChatFile: (name) => `沒有匯入任何內容：${name} 已損壞，或不是從這個頁面匯出的。`,
  fromFile: '已匯入',
  keepChats: '重新啟動後保留模型讀過的內容',
  keptChatsStay:
    '長對話之後可以立刻繼續。對話文字會在這台裝置上保留 30 天，存在只有你能讀取的檔案中。' +
    '刪除對話、關閉這個選項，或執行 murmur forget，就會清除。',
  remove: '刪除',
  close: '關閉',
  theme: '淺色或深色',
  speaks: '語言',

  unreachable: '節點沒有回應。Murmur 還在執行嗎？',
  brokeOff: '連線中斷了。',
  tooBig: '無法讀取這張圖片。',
  noRoom: '瀏覽器沒有空間保存這個對話。',
  needsKey: '這個節點需要金鑰。',
  key: '金鑰',
  useKey: '使用這把金鑰',
  wrongKey: '節點不接受這把金鑰。',

  lost: '與節點的連線中斷，正在重試。',
  lostOnPhone: '與節點的連線中斷，正在重試。如果連結已被停用或更換，請掃描新的 QR 碼。',
  oneMoment: '請稍候⋯⋯',
  sentences: (all) => all.join(''),
  clauses: (all) => all.join('，'),
};

export const hans: typeof en = {
  language: '简体中文',
  ask: '提问',
  devices: '设备',
  newChat: '新对话',
  chats: '对话',
  allChats: (count) => `对话（${count}）`,
  deleteChat: (title) => `要删除对话“${title}”吗？删除后无法恢复。`,
  noChats: '对话只保存在这个浏览器中。',
  searchChats: '搜索对话',
  noChatFound: '没有对话包含这些字词。',
  chatTools: '迁移或保留对话',
  exportChats: '导出所有对话',
  importChats: '导入对话',
  exportHas: '文件包含文字（含先前的版本）、图片和附加的文档。',
  exportLacks: (names) => `这些文档已丢失，或放不进文件：${names}。`,
  attachLost: (names) => `已不再附加：${names}。`,
  imported: (added, present) => `已导入 ${added} 个对话，${present} 个原本就在这里。`,
  noChatFile: (name) => `没有导入任何内容：${name} 已损坏，或不是从这个页面导出的。`,
  fromFile: '已导入',
  keepChats: '重新启动后保留模型读过的内容',
  keptChatsStay:
    '长对话之后可以立刻继续。对话文字会在这台设备上保留 30 天，存在只有你能读取的文件中。' +
    '删除对话、关闭这个选项，或运行 murmur forget，就会清除。',
  remove: '删除',
  close: '关闭',
  theme: '浅色或深色',
  speaks: '语言',

  unreachable: '节点没有响应。Murmur 还在运行吗？',
  brokeOff: '连接中断了。',
  tooBig: '无法读取这张图片。',
  noRoom: '浏览器没有空间保存这个对话。',
  needsKey: '这个节点需要密钥。',
  key: '密钥',
  useKey: '使用这个密钥',
  wrongKey: '节点不接受这个密钥。',

  lost: '与节点的连接中断，正在重试。',
  lostOnPhone: '与节点的连接中断，正在重试。如果链接已被停用或更换，请扫描新的二维码。',
  oneMoment: '请稍候……',
  sentences: (all) => all.join(''),
  clauses: (all) => all.join('，'),
};
