// The texts of the view Models.

export const en = {
  models: 'Models',
  modelsHint:
    'Larger models know more, and write more slowly. The others keep answering while this ' +
    'device changes its model.',
  size: (gigabytes: string) => `${gigabytes} GB`,
  needs: (gigabytes: string) => `needs ${gigabytes} GB of memory`,
  tooBigModel: 'too big for this device',
  about: (speed: string) => `about ${speed} here`,
  inUse: 'in use',
  loading: 'is being loaded',
  breaksOff: 'This device is writing an answer, which would break off. Change the model now?',
  useIt: 'Use it',
  getIt: 'Download',
  getting: (name: string) => `Downloading ${name}`,
};

export const hant: typeof en = {
  models: '模型',
  modelsHint: '較大的模型懂得更多，但寫得較慢。更換模型時，其他裝置會繼續回答。',
  size: (gigabytes) => `${gigabytes} GB`,
  needs: (gigabytes) => `需要 ${gigabytes} GB 記憶體`,
  tooBigModel: '對這台裝置來說太大',
  about: (speed) => `在這裡大約${speed}`,
  inUse: '使用中',
  loading: '載入中',
  breaksOff: '這台裝置正在書寫答案，更換模型會中斷它。現在要更換嗎？',
  useIt: '使用',
  getIt: '下載',
  getting: (name) => `正在下載 ${name}`,
};

export const hans: typeof en = {
  models: '模型',
  modelsHint: '较大的模型懂得更多，但写得较慢。更换模型时，其他设备会继续回答。',
  size: (gigabytes) => `${gigabytes} GB`,
  needs: (gigabytes) => `需要 ${gigabytes} GB 内存`,
  tooBigModel: '对这台设备来说太大',
  about: (speed) => `在这里大约${speed}`,
  inUse: '使用中',
  loading: '加载中',
  breaksOff: '这台设备正在撰写答案，更换模型会中断它。现在要更换吗？',
  useIt: '使用',
  getIt: '下载',
  getting: (name) => `正在下载 ${name}`,
};
