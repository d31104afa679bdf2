// The node's sentences about its models and its cluster.

export const hant = {
  adds_untested: '它的模型尚未測驗完：前 {questions} 題已回答 {answers} 題。',
  adds_unexamined: '它的模型未經測驗，所以 Murmur 依模型大小判斷。',
  adds_no_model: '它把問題轉給其他裝置。',
  adds_most: '大部分的回答由它撰寫。',
  adds_kinds: '它負責回答{kinds}。',
  adds_equal: '它承擔約 {percent}% 的批次工作，也閱讀文件和投票。',
  adds_equal_unmeasured: '它分擔批次工作，也閱讀文件和投票。',
  adds_votes: '它參與投票，並在 {node} 離線時接手。',
  adds_guesses: '{role}它替 {node} 預先猜詞，讓回答更快。',
  adds_recurrent: '{role}它的模型每步最多檢查三個猜測，分割時則不檢查。',
  adds_experts: '{role}它的模型是混合專家模型，猜詞的幫助不大。',
  adds_standby: '它在 {node} 離線時接手。',
  could_copy_unmeasured: '它裝得下 {node} 的模型；換用後可分擔批次工作、參與投票，並協助閱讀長文。',
  could_arrange: '這些裝置改用 {model} 的安排，可以回答得更好或更快。請看下方的「安排」。',
  arrange_needs_cluster: '這台裝置還不在叢集中；請用 murmur up 或 murmur join 啟動',
  arrange_measuring: '還在測量各裝置的速度，請稍後再試',
  arrange_impossible: '{model} 不在目錄中，或這些裝置放不下；murmur arrange 會列出可行的安排',
  arrange_stopped: '擁有者已停止下載',
  model_failed_trial: '{model} 在這裡無法正常運作，因此不會使用：問它「{question}」，它寫了「{answer}」',
  trial_next: 'murmur arrange 現在推薦 {model}',
  arrange_removed: '擁有者已移除該檔案',
  arrange_unlisted: '這台裝置的模型目錄中沒有該模型',
  arrange_held: '在 {node} 的擁有者輸入指令之前，它不會下載任何檔案',
  arrange_given_up: '{cause}；已嘗試 {tries} 次，請執行 murmur arrange 重試',
  better_language: '{model} 更好，但其開發者未列出你的語言。',
  better_lender: '{model} 更好，但需要有裝置出借記憶體。',
  better_memory: '{model} 更好，但會佔用 {node} 一半以上的記憶體。',
  better_download: '{model} 更好，但它有 {size}，不宜未經詢問就下載。可用 murmur arrange 選擇它。',
  better_writing: '{model} 更好，但每秒只能寫 {words} 個詞。',
  better_reading: '{model} 更好，但讀一頁需要 {seconds} 秒。',
  better_room: '{model} 更好，但能取得它的裝置都沒有 {memory} 記憶體和 {disk} 磁碟空間可用。',
  better_unknown: '{model} 可能更好：{node} 未提供其大小，因此無法比較。',
  could_upgrade: '它的引擎比 {node} 的舊，所以兩者無法一起閱讀，也無法互借記憶體。請在兩台裝置上安裝相同版本的 Murmur。',
  copy_no_member: '無法從這個資料夾正在執行的節點連上 {node}',
  copy_not_shared: '{node} 不提供 {model}；在那台裝置上，檔案必須放在模型資料夾裡（不能是連結，也不能是需授權、私人或被隱藏的模型），Murmur 也必須接受其他裝置的工作；murmur pull 可從來源下載模型',
  copy_broke_off: '{node} 沒有傳完 {model}；再試一次就會接著傳',
  still_pulling: '{model} 還在下載中',
  pulled_elsewhere: '另一個 murmur 程式正在下載或移除 {model}；請等它完成',
  host_not_found: '找不到這個主機；有連上網路嗎？',
  transfer_broke_off: '傳輸中斷了',
  transfer_ended_early: '傳輸提早結束了',
  proxy_refuses: '代理伺服器拒絕連線（{status}）',
  hub_not_found: '{url}：找不到（404）',
  hub_too_many_requests: '{url}：請求次數太多（429）',
  hub_blocked: '{url}：遭到拒絕（403），可能是被這個網路的代理伺服器或防火牆擋下',
  hub_gated:
    '{url}：只提供給已接受條款的使用者（{status}）；請到它的網頁接受條款，並把 HF_TOKEN 設為有權限的權杖',
  hub_private: '{url}：不公開、需要申請，或不存在（{status}）；請把 HF_TOKEN 設為有權限的權杖',
  hub_refused: '{url}：伺服器拒絕了請求（{status}）',
  hub_asks_to_wait: '{cause}；伺服器要求等待 {seconds} 秒',
  hub_wants_token: '{cause}；設定 HF_TOKEN 可以提高上限',
  pull_given_up: '{cause}（已嘗試 {times} 次）；請稍後重試',
  pull_damaged:
    '{file} 已損壞：它的 SHA-256 是 {hash}，但應該是 {expected}；檔案已刪除，請重新下載',
  no_space:
    '可用空間不足：需要 {needed}，但 {folder} 只剩 {free}；請清出一些空間，或用 --data 選擇其他資料夾',
  disk_full: '{cause}；請清出一些空間再重新下載，它會從中斷的地方繼續',
  model_not_here: '這台裝置上沒有模型 {model}；請先下載',
  model_is_reranker: '{model} 是重排序模型：它只排列文件的段落，無法對話；請選擇語言模型',
  model_damaged: '是損壞的 GGUF 檔案（{detail}）；請重新下載',
  model_truncated: '不完整：只有 {bytes} 個位元組，但需要 {needed} 個；請重新下載',
  model_head_truncated: '不完整：只有 {bytes} 個位元組；請重新下載',
  model_not_gguf: '不是 GGUF 模型；請選擇 .gguf 檔案，或把模型轉換成 GGUF',
  model_loading: '正在載入模型',
  no_own_model: '這個節點本身不執行模型，所以無法載入其他模型',

  no_network: '這台裝置沒有連上任何網路',
  not_in_cluster:
    '這個節點不在叢集中，只會詢問 --peer 指定的節點；要加入叢集，請用 murmur up 或 murmur join 啟動它',
  cluster_not_entered: '這個節點還在載入模型，之後才會加入叢集；請稍後重試',
  cluster_open: '這個叢集沒有金鑰，任何裝置都能加入',
  digits_unknown: '沒有顯示這組數字的裝置在等待；請和那台裝置上 murmur join 顯示的數字比對',
  digits_twice: '有兩台裝置顯示這組數字，這可能是攻擊；請在新裝置上結束 murmur join，再重新執行',
  name_is_taken: '{name} 這個名稱屬於另一台裝置，允許這台加入後它就會失去名稱；如果這台要取代它，請再允許一次，否則請用另一個 --name 加入',
  removal_under_way: '正在移除另一台裝置',
  removal_of_self: '這就是這台裝置本身：請用 murmur leave 讓它離開',
  no_such_member: '叢集中沒有 {node}；murmur peers 會列出所有名稱',
  key_not_delivered:
    '沒有做任何變更，因為有一台裝置無法取得新金鑰：{cause}；請關閉或修好那台裝置，然後重試',

  name_too_long: '名稱太長了：最多 {bytes} 個位元組，一個中文字占 3 個',
  name_not_printable: '名稱含有看不見、編碼錯誤，或控制換行與文字方向的字元；請去掉它再輸入一次',
  name_taken: '{node} 已經使用這個名稱；請換一個',
  member_ambiguous: '有好幾台裝置都叫 {name}；請指定其中一台：{members}',
  rename_member_away: '連不到 {node}；請等它回來再重新命名',
  rename_unconfirmed: '{node} 沒有確認它的新名稱：{cause}',
  phone_link_stays: '連結已停用，但重新啟動後會再次生效：無法刪除 {path}：{cause}',

  identity_copied:
    '有兩台裝置使用 {node} 的身分，分別位於 {first} 和 {second}：其中一台的磁碟是另一台的複本。請在複本上停止節點，刪除資料夾中的 ' +
    'identity.pem，再重新啟動',
  own_name_taken: '位於 {address} 的另一個節點也叫 {node}：請用不同的 --name 啟動其中一個',
  name_twice: '有兩個節點都叫 {node}，分別位於 {first} 和 {second}：第二個會被忽略',
  name_refused:
    '位於 {address} 的裝置被拒絕，因為它的名稱 {node} 屬於另一把金鑰。如果它是重新設定的，' +
    '請在它上面執行 murmur leave，再執行不帶權杖的 murmur join，然後允許它加入；' +
    '或用 murmur remove 釋出這個名稱',
  own_name_refused:
    '{refuser} 拒絕了這台裝置，因為名稱 {node} 在那裡屬於另一把金鑰。要接手這個名稱，' +
    '請在這裡執行 murmur leave，再執行不帶權杖的 murmur join，然後允許這台裝置加入；' +
    '或改用其他 --name',
  audience_unknown:
    '--share-with 指定了 {node}，但沒有已知的成員使用這個 id，所以它不會收到提示；' +
    'murmur peers 會列出所有 id',
  audience_key_changed:
    '--share-with 中的 {node} 已不是原來的裝置，所以它不會收到提示；' +
    '要允許它，請先在 --share-with 不含這個名稱的情況下啟動這個節點一次',
  own_work_only: '它的擁有者不讓它替其他裝置工作',
  udp_blocked:
    'UDP 無法連到位於 {address} 的 {node}，只有 TCP 可以，叢集的更新會因此延遲。請在兩個節點之間的防火牆或路由器開放 UDP 連接埠 {port}',
  tcp_blocked:
    '{node} 在線上，但不接受連線，因此無法協助。請在它的防火牆開放 TCP 連接埠 {port}',
  seed_unreachable:
    '{seed} 沒有成員回應。裝置只在一個網路上監聽：若要透過 VPN 連到它，請用 --gossip {address} 啟動它',
  guest_too_big:
    '{model} 需要 {needed} MB，而 {node} 只有 {room} MB 的空間；請關閉其他程式、提高 --memory，或把它設為裝置自己的模型，以便分散到多台裝置',
  model_away:
    '目前沒有裝置提供 {model}；請開啟有這個模型的裝置，或改選其他模型',
  embedders_differ:
    '各裝置上名為 {model} 的檔案並不相同，它們的向量不能混用；請移除其中一個或為它改名',
  model_set_aside:
    '這個模型已把記憶體讓給另一個模型，下次提問時會重新載入',
  models_unknown_yet:
    '節點剛啟動，還不知道所有模型；請過幾秒再試',
  model_cannot_chat:
    '{model} 用於文字的向量化或排序，不能撰寫文字；請選擇語言模型',
  private_but_split:
    '這個問題是私密的，但 {model} 分拆在其他裝置上，它們能讀到它：{lenders}；若它們可以看，請用 --plan auto 或模型名稱提問，否則請改用這台裝置放得下的模型',
  private_but_outside:
    '這個問題是私密的，但 {model} 在家外的伺服器上執行；若該伺服器可以看，請用 --plan auto 或模型名稱提問，否則請改用這台裝置上的模型',
  lender_not_shared_with: '它的模型分拆在 {lenders} 上，而 --share-with 排除了它們',
  outside_needs_consent: '它的引擎是家外的伺服器，需要提問裝置的 --allow-outside',
  other_protocol: '兩台裝置執行不同版本的 Murmur；請升級較舊的一台，不需要重新配對',
  files_stay_here:
    '這些檔案必須留在這台裝置，而它沒有 {model}；請選擇它自己的模型',
  cannot_pull:
    '{reason}；它可以下載 murmur pull 列出的模型，以及 hf.co/OWNER/NAME[:QUANT]',
  key_changed:
    '位於 {address} 的裝置換了金鑰。可能是它加入了新的叢集，也可能是這台裝置已被移除或錯過了金鑰更換。要重新和它連上，請在這裡先執行 murmur leave，再執行 ' +
    'murmur join',
  waits_for_network: '這台裝置正在等待網路位址，暫時獨自回答',
  others_unreachable: '連不到這個叢集的其他裝置；它們回來後會出現在這裡',
  cluster_not_started: '這台裝置屬於一個叢集；請用 murmur up 在叢集中啟動它',
};

export const hans: typeof hant = {
  adds_untested: '它的模型尚未测验完：前 {questions} 题已回答 {answers} 题。',
  adds_unexamined: '它的模型未经测验，所以 Murmur 按模型大小判断。',
  adds_no_model: '它把问题转给其他设备。',
  adds_most: '大部分回答由它撰写。',
  adds_kinds: '它负责回答{kinds}。',
  adds_equal: '它承担约 {percent}% 的批量任务，也阅读文档和投票。',
  adds_equal_unmeasured: '它分担批量任务，也阅读文档和投票。',
  adds_votes: '它参与投票，并在 {node} 离线时接手。',
  adds_guesses: '{role}它替 {node} 预先猜词，让回答更快。',
  adds_recurrent: '{role}它的模型每步最多检查三个猜测，拆分时则不检查。',
  adds_experts: '{role}它的模型是混合专家模型，猜词的帮助不大。',
  adds_standby: '它在 {node} 离线时接手。',
  could_copy_unmeasured: '它装得下 {node} 的模型；换用后可分担批量任务、参与投票，并协助阅读长文。',
  could_arrange: '这些设备改用 {model} 的安排，可以回答得更好或更快。请看下方的“安排”。',
  arrange_needs_cluster: '这台设备还不在集群中；请用 murmur up 或 murmur join 启动',
  arrange_measuring: '还在测量各设备的速度，请稍后再试',
  arrange_impossible: '{model} 不在目录中，或这些设备放不下；murmur arrange 会列出可行的安排',
  arrange_stopped: '所有者已停止下载',
  model_failed_trial: '{model} 在这里无法正常工作，因此不会使用：问它“{question}”，它写了“{answer}”',
  trial_next: 'murmur arrange 现在推荐 {model}',
  arrange_removed: '所有者已删除该文件',
  arrange_unlisted: '这台设备的模型目录中没有该模型',
  arrange_held: '在 {node} 的所有者输入命令之前，它不会下载任何文件',
  arrange_given_up: '{cause}；已尝试 {tries} 次，请运行 murmur arrange 重试',
  better_language: '{model} 更好，但其开发者未列出你的语言。',
  better_lender: '{model} 更好，但需要有设备出借内存。',
  better_memory: '{model} 更好，但会占用 {node} 一半以上的内存。',
  better_download: '{model} 更好，但它有 {size}，不宜未经询问就下载。可用 murmur arrange 选择它。',
  better_writing: '{model} 更好，但每秒只能写 {words} 个词。',
  better_reading: '{model} 更好，但读一页需要 {seconds} 秒。',
  better_room: '{model} 更好，但能获取它的设备都没有 {memory} 内存和 {disk} 磁盘空间可用。',
  better_unknown: '{model} 可能更好：{node} 未提供其大小，因此无法比较。',
  could_upgrade: '它的引擎比 {node} 的旧，所以两者无法一起阅读，也无法互借内存。请在两台设备上安装相同版本的 Murmur。',
  copy_no_member: '无法从这个文件夹正在运行的节点连上 {node}',
  copy_not_shared: '{node} 不提供 {model}；在那台设备上，文件必须放在模型文件夹里（不能是链接，也不能是需授权、私有或被隐藏的模型），Murmur 也必须接受其他设备的工作；murmur pull 可从来源下载模型',
  copy_broke_off: '{node} 没有传完 {model}；再试一次就会接着传',
  still_pulling: '{model} 还在下载中',
  pulled_elsewhere: '另一个 murmur 程序正在下载或移除 {model}；请等它完成',
  host_not_found: '找不到这个主机；有连上网络吗？',
  transfer_broke_off: '传输中断了',
  transfer_ended_early: '传输提早结束了',
  proxy_refuses: '代理服务器拒绝连接（{status}）',
  hub_not_found: '{url}：找不到（404）',
  hub_too_many_requests: '{url}：请求次数太多（429）',
  hub_blocked: '{url}：遭到拒绝（403），可能是被这个网络的代理服务器或防火墙挡下',
  hub_gated:
    '{url}：只提供给已接受条款的用户（{status}）；请到它的网页接受条款，并把 HF_TOKEN 设为有权限的令牌',
  hub_private: '{url}：不公开、需要申请，或不存在（{status}）；请把 HF_TOKEN 设为有权限的令牌',
  hub_refused: '{url}：服务器拒绝了请求（{status}）',
  hub_asks_to_wait: '{cause}；服务器要求等待 {seconds} 秒',
  hub_wants_token: '{cause}；设置 HF_TOKEN 可以提高上限',
  pull_given_up: '{cause}（已尝试 {times} 次）；请稍后重试',
  pull_damaged:
    '{file} 已损坏：它的 SHA-256 是 {hash}，但应该是 {expected}；文件已删除，请重新下载',
  no_space:
    '可用空间不足：需要 {needed}，但 {folder} 只剩 {free}；请清出一些空间，或用 --data 选择其他文件夹',
  disk_full: '{cause}；请清出一些空间再重新下载，它会从中断的地方继续',
  model_not_here: '这台设备上没有模型 {model}；请先下载',
  model_is_reranker: '{model} 是重排序模型：它只排列文档的段落，无法对话；请选择语言模型',
  model_damaged: '是损坏的 GGUF 文件（{detail}）；请重新下载',
  model_truncated: '不完整：只有 {bytes} 个字节，但需要 {needed} 个；请重新下载',
  model_head_truncated: '不完整：只有 {bytes} 个字节；请重新下载',
  model_not_gguf: '不是 GGUF 模型；请选择 .gguf 文件，或把模型转换成 GGUF',
  model_loading: '正在加载模型',
  no_own_model: '这个节点本身不运行模型，所以无法加载其他模型',

  no_network: '这台设备没有连上任何网络',
  not_in_cluster:
    '这个节点不在集群中，只会询问 --peer 指定的节点；要加入集群，请用 murmur up 或 murmur join 启动它',
  cluster_not_entered: '这个节点还在加载模型，之后才会加入集群；请稍后重试',
  cluster_open: '这个集群没有密钥，任何设备都能加入',
  digits_unknown: '没有显示这组数字的设备在等待；请和那台设备上 murmur join 显示的数字比对',
  digits_twice: '有两台设备显示这组数字，这可能是攻击；请在新设备上结束 murmur join，再重新运行',
  name_is_taken: '{name} 这个名称属于另一台设备，允许这台加入后它就会失去名称；如果这台要取代它，请再允许一次，否则请用另一个 --name 加入',
  removal_under_way: '正在移除另一台设备',
  removal_of_self: '这就是这台设备本身：请用 murmur leave 让它离开',
  no_such_member: '集群中没有 {node}；murmur peers 会列出所有名称',
  key_not_delivered:
    '没有做任何变更，因为有一台设备无法取得新密钥：{cause}；请关闭或修好那台设备，然后重试',

  name_too_long: '名称太长了：最多 {bytes} 个字节，一个中文字占 3 个',
  name_not_printable: '名称含有看不见、编码错误，或控制换行与文字方向的字符；请去掉它再输入一次',
  name_taken: '{node} 已经使用这个名称；请换一个',
  member_ambiguous: '有好几台设备都叫 {name}；请指定其中一台：{members}',
  rename_member_away: '连不到 {node}；请等它回来再重命名',
  rename_unconfirmed: '{node} 没有确认它的新名称：{cause}',
  phone_link_stays: '链接已停用，但重新启动后会再次生效：无法删除 {path}：{cause}',

  identity_copied:
    '有两台设备使用 {node} 的身份，分别位于 {first} 和 {second}：其中一台的磁盘是另一台的副本。请在副本上停止节点，删除文件夹中的 ' +
    'identity.pem，再重新启动',
  own_name_taken: '位于 {address} 的另一个节点也叫 {node}：请用不同的 --name 启动其中一个',
  name_twice: '有两个节点都叫 {node}，分别位于 {first} 和 {second}：第二个会被忽略',
  name_refused:
    '位于 {address} 的设备被拒绝，因为它的名称 {node} 属于另一个密钥。如果它是重新设置的，' +
    '请在它上面运行 murmur leave，再运行不带令牌的 murmur join，然后允许它加入；' +
    '或用 murmur remove 释放这个名称',
  own_name_refused:
    '{refuser} 拒绝了这台设备，因为名称 {node} 在那里属于另一个密钥。要接手这个名称，' +
    '请在这里运行 murmur leave，再运行不带令牌的 murmur join，然后允许这台设备加入；' +
    '或改用其他 --name',
  audience_unknown:
    '--share-with 指定了 {node}，但没有已知的成员使用这个 id，所以它不会收到提示；' +
    'murmur peers 会列出所有 id',
  audience_key_changed:
    '--share-with 中的 {node} 已不是原来的设备，所以它不会收到提示；' +
    '要允许它，请先在 --share-with 不含这个名称的情况下启动这个节点一次',
  own_work_only: '它的所有者不让它替其他设备工作',
  udp_blocked:
    'UDP 无法连到位于 {address} 的 {node}，只有 TCP 可以，集群的更新会因此延迟。请在两个节点之间的防火墙或路由器开放 UDP 端口 {port}',
  tcp_blocked:
    '{node} 在线，但不接受连接，因此无法协助。请在它的防火墙开放 TCP 端口 {port}',
  seed_unreachable:
    '{seed} 没有成员响应。设备只在一个网络上监听：若要通过 VPN 连到它，请用 --gossip {address} 启动它',
  guest_too_big:
    '{model} 需要 {needed} MB，而 {node} 只有 {room} MB 的空间；请关闭其他程序、提高 --memory，或把它设为设备自己的模型，以便分散到多台设备',
  model_away:
    '目前没有设备提供 {model}；请开启有这个模型的设备，或改选其他模型',
  embedders_differ:
    '各设备上名为 {model} 的文件并不相同，它们的向量不能混用；请移除其中一个或为它改名',
  model_set_aside:
    '这个模型已把内存让给另一个模型，下次提问时会重新加载',
  models_unknown_yet:
    '节点刚启动，还不知道所有模型；请过几秒再试',
  model_cannot_chat:
    '{model} 用于文本的向量化或排序，不能撰写文字；请选择语言模型',
  private_but_split:
    '这个问题是私密的，但 {model} 拆分在其他设备上，它们能读到它：{lenders}；若它们可以看，请用 --plan auto 或模型名称提问，否则请改用这台设备放得下的模型',
  private_but_outside:
    '这个问题是私密的，但 {model} 在家外的服务器上运行；若该服务器可以看，请用 --plan auto 或模型名称提问，否则请改用这台设备上的模型',
  lender_not_shared_with: '它的模型拆分在 {lenders} 上，而 --share-with 排除了它们',
  outside_needs_consent: '它的引擎是家外的服务器，需要提问设备的 --allow-outside',
  other_protocol: '两台设备运行不同版本的 Murmur；请升级较旧的一台，不需要重新配对',
  files_stay_here:
    '这些文件必须留在这台设备，而它没有 {model}；请选择它自己的模型',
  cannot_pull:
    '{reason}；它可以下载 murmur pull 列出的模型，以及 hf.co/OWNER/NAME[:QUANT]',
  key_changed:
    '位于 {address} 的设备换了密钥。可能是它加入了新的集群，也可能是这台设备已被移除或错过了密钥更换。要重新和它连上，请在这里先运行 murmur leave，再运行 ' +
    'murmur join',
  waits_for_network: '这台设备正在等待网络地址，暂时独自回答',
  others_unreachable: '连不到这个集群的其他设备；它们回来后会出现在这里',
  cluster_not_started: '这台设备属于一个集群；请用 murmur up 在集群中启动它',
};
