// The texts around all views, and those for a node that cannot be used.

export const en = {
  language: 'English',
  ask: 'Ask',
  devices: 'Devices',
  newChat: 'New chat',
  chats: 'Chats',
  noChats: 'Your chats stay in this browser.',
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
  noChats: '對話只保存在這個瀏覽器中。',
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
  noChats: '对话只保存在这个浏览器中。',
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
