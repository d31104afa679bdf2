// The texts of the greeting, the composer and its settings.

export const en = {
  welcome: 'Ask your devices',
  examples: [
    'Explain in three sentences why rivers bend.',
    'Which weighs more, a litre of oil or a litre of water?',
    'Write a friendly note that moves our dinner to Friday.',
  ],
  demo:
    'These are tiny models for trying Murmur out. They know sums, capitals and opposites, ' +
    'and little else.',
  demoExamples: [
    'What is 437 plus 86?',
    'What is the capital of Norway?',
    'What is the opposite of cold?',
  ],
  placeholder: 'Ask something',
  send: 'Send',
  stop: 'Stop',
  attach: 'Add a picture',
  picture: 'Picture',
  retry: 'Try again',
  settle: 'Settle it by a vote',
  edit: 'Edit',
  cancel: 'Cancel',
  copy: 'Copy',
  copied: 'Copied',

  effort: 'Effort',
  fast: 'Fast',
  balanced: 'Balanced',
  best: 'Best',
  more: 'More settings',
  paper: 'As in the paper',
  layers: 'Layers (M)',
  fanOut: 'Other devices per layer (k)',
  strongestJoins: 'The strongest device joins the proposals',
  selfMoa: 'One model, several drafts',
  selfMoaSeq: 'One model, drafts joined in steps',
  samples: 'Number of drafts',

  noModelYet: 'No device has a model ready yet.',
  pickModel: 'Pick a model',
  aloneHere: (name: string) => `${name} answers. Other devices can join it.`,
  aloneForGood: (name: string) => `${name} answers.`,
  asChosen: 'Your question is answered with the settings that you chose below.',
  examining: (count: number) =>
    `${count} devices are here. A short exam is still finding out what each is good at.`,
  bestOf: (count: number) =>
    `${count} devices are here. Your question goes to the one that is known to suit it best.`,
  betterOfTwo:
    'Of your two devices, the one that suits the question better answers. Two cannot ' +
    'outvote each other.',
  leads: (name: string, others: number) =>
    `${name} is the best choice here, and answers. ` +
    `${others === 1 ? 'The other device steps' : `The other ${others} step`} in when it is away.`,
  voteOn: (kinds: string) =>
    `Your devices vote on short answers (${kinds}). Longer texts come from the best one alone.`,
  voteExamples: {
    numbers: 'What is 17 × 24?',
    facts: 'What is the capital of Australia?',
    'multiple choice': 'Which is a mammal? A) shark B) dolphin C) trout',
  } as Record<string, string>,

  unfold: 'Show the whole question',
  fold: 'Fold the question',

  systemPrompt: 'System prompt',
  systemExample: 'For example: Answer briefly, and in metric units.',
  systemHint: 'It is sent with each question of this chat, and new chats begin with it.',
  changeSystem: 'Change the system prompt',
  clearSystem: 'Remove the system prompt',
  kindOfQuestion: 'Kind of question',
  statedKinds: {
    '': 'Recognise it',
    number: 'A number',
    fact: 'A fact',
    choice: 'Multiple choice',
    open: 'An open question',
  },
  otherPlans: 'Other plans',
  planNames: {} as Record<string, string>,
};

export const hant: typeof en = {
  welcome: '問問你的裝置',
  examples: [
    '用三句話說明河流為什麼會彎曲。',
    '一公升的油和一公升的水，哪個比較重？',
    '寫一則親切的訊息，把晚餐改到星期五。',
  ],
  demo: '這些是用來試用 Murmur 的極小模型，只懂英文的加減法、首都和反義詞。',
  demoExamples: [
    'What is 437 plus 86?',
    'What is the capital of Norway?',
    'What is the opposite of cold?',
  ],
  placeholder: '想問什麼？',
  send: '送出',
  stop: '停止',
  attach: '加入圖片',
  picture: '圖片',
  retry: '重試',
  settle: '投票決定',
  edit: '編輯',
  cancel: '取消',
  copy: '複製',
  copied: '已複製',

  effort: '品質',
  fast: '快速',
  balanced: '平衡',
  best: '最佳',
  more: '更多設定',
  paper: '依照論文的方式',
  layers: '層數（M）',
  fanOut: '每層其他裝置數（k）',
  strongestJoins: '由最強的裝置綜合各個提案',
  selfMoa: '單一模型，多份草稿',
  selfMoaSeq: '單一模型，逐步綜合草稿',
  samples: '草稿數',

  noModelYet: '還沒有任何裝置準備好模型。',
  pickModel: '選擇模型',
  aloneHere: (name) => `由 ${name} 回答。其他裝置可以加入。`,
  aloneForGood: (name) => `由 ${name} 回答。`,
  asChosen: '問題會依照你在下方選擇的設定來回答。',
  examining: (count) => `目前有 ${count} 台裝置。正在用簡短的測驗了解它們各自擅長什麼。`,
  bestOf: (count) => `目前有 ${count} 台裝置。問題會交給已知最適合的那一台。`,
  betterOfTwo: '兩台裝置中，由比較適合這個問題的那一台回答。只有兩台時無法多數表決。',
  leads: (name, others) =>
    `${name} 是這裡的最佳選擇，由它回答。` +
    `它離線時，由${others === 1 ? '另一台' : `其他 ${others} 台`}接手。`,
  voteOn: (kinds) => `簡短的答案（${kinds}）由各裝置投票決定。較長的文字由最好的一台獨自撰寫。`,
  voteExamples: {
    numbers: '17 × 24 等於多少？',
    facts: '澳洲的首都是哪裡？',
    'multiple choice': '哪一個是哺乳類？A) 鯊魚 B) 海豚 C) 鱒魚',
  },

  unfold: '顯示完整的問題',
  fold: '收合問題',

  systemPrompt: '系統提示詞',
  systemExample: '例如：請簡短回答，並使用公制單位。',
  systemHint: '它會隨這個對話的每個問題送出，新對話也會沿用。',
  changeSystem: '修改系統提示詞',
  clearSystem: '移除系統提示詞',
  kindOfQuestion: '問題類型',
  statedKinds: {
    '': '自動判斷',
    number: '數字',
    fact: '常識',
    choice: '選擇題',
    open: '開放式問題',
  },
  otherPlans: '其他方案',
  planNames: { select: '從提案中選出一個' },
};

export const hans: typeof en = {
  welcome: '问问你的设备',
  examples: [
    '用三句话说明河流为什么会弯曲。',
    '一升的油和一升的水，哪个比较重？',
    '写一条友好的消息，把晚餐改到星期五。',
  ],
  demo: '这些是用来试用 Murmur 的极小模型，只懂英文的加减法、首都和反义词。',
  demoExamples: [
    'What is 437 plus 86?',
    'What is the capital of Norway?',
    'What is the opposite of cold?',
  ],
  placeholder: '想问什么？',
  send: '发送',
  stop: '停止',
  attach: '添加图片',
  picture: '图片',
  retry: '重试',
  settle: '投票决定',
  edit: '编辑',
  cancel: '取消',
  copy: '复制',
  copied: '已复制',

  effort: '质量',
  fast: '快速',
  balanced: '平衡',
  best: '最佳',
  more: '更多设置',
  paper: '依照论文的方式',
  layers: '层数（M）',
  fanOut: '每层其他设备数（k）',
  strongestJoins: '由最强的设备综合各个提案',
  selfMoa: '单一模型，多份草稿',
  selfMoaSeq: '单一模型，逐步综合草稿',
  samples: '草稿数',

  noModelYet: '还没有任何设备准备好模型。',
  pickModel: '选择模型',
  aloneHere: (name) => `由 ${name} 回答。其他设备可以加入。`,
  aloneForGood: (name) => `由 ${name} 回答。`,
  asChosen: '问题会按照你在下方选择的设置来回答。',
  examining: (count) => `目前有 ${count} 台设备。正在用简短的测验了解它们各自擅长什么。`,
  bestOf: (count) => `目前有 ${count} 台设备。问题会交给已知最适合的那一台。`,
  betterOfTwo: '两台设备中，由比较适合这个问题的那一台回答。只有两台时无法多数表决。',
  leads: (name, others) =>
    `${name} 是这里的最佳选择，由它回答。` +
    `它离线时，由${others === 1 ? '另一台' : `其他 ${others} 台`}接手。`,
  voteOn: (kinds) => `简短的答案（${kinds}）由各设备投票决定。较长的文字由最好的一台独自撰写。`,
  voteExamples: {
    numbers: '17 × 24 等于多少？',
    facts: '澳大利亚的首都是哪里？',
    'multiple choice': '哪一个是哺乳类？A) 鲨鱼 B) 海豚 C) 鳟鱼',
  },

  unfold: '显示完整的问题',
  fold: '收起问题',

  systemPrompt: '系统提示词',
  systemExample: '例如：请简短回答，并使用公制单位。',
  systemHint: '它会随这个对话的每个问题发送，新对话也会沿用。',
  changeSystem: '修改系统提示词',
  clearSystem: '移除系统提示词',
  kindOfQuestion: '问题类型',
  statedKinds: {
    '': '自动判断',
    number: '数字',
    fact: '常识',
    choice: '选择题',
    open: '开放式问题',
  },
  otherPlans: '其他方案',
  planNames: { select: '从提案中选出一个' },
};
