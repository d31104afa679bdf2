// Where this build differs from a release on purpose. `facts` matches "PROBE: FACT" for the facts
// that are gone, and `words` are in a section of CHANGELOG.md whose heading names the release.
const ofFirst = [
  { part: 'help', facts: /: --(peer-)?port=841[12]$/, words: '`--peer-port`' },
  { part: 'help', facts: /: --url=http:\/\/127\.0\.0\.1:8411$/, words: '`--node` defaults' },
  { part: 'help', facts: /^murmur (demo|eval) --help: --nodes=4$/, words: '`--nodes 4`' },
  { part: 'commands', facts: /^trials\.jsonl: \.node:number$/, words: '`node` is a name' },
  { part: 'engineRoutes', facts: /^POST \S+ \(101 stops\)/, words: 'more than 100 `stop`' },
  { part: 'engineRoutes', facts: /^POST \S+ \((echo|suffix)\)/, words: '`echo` and `suffix`' },
  { part: 'engineRoutes', facts: /: event=response\.completed$/, words: '`response.incomplete`' },
].map((difference) => ({ release: '05948b8', ...difference }));

const ofDeletions = ['e9b1048e', 'fb60c898', 'c13eabf5', '50c2586a', '7efe4820'].map((release) => ({
  release,
  part: 'routes',
  facts: /^DELETE .*: \.murmur\.remains(_coded)?\[\]/,
  words: '`murmur.remains` may now be empty',
}));

const lostOfKeys = /^GET \/murmur\/keys: \.(members|answered|failures|keys\[\]\.holders)/;
const lostOfPeers = /\.members\[\]\.(murmur|trusted|accepts_bulk):/;
const all = ['05948b8', 'd08a5db', '3de47935', ...ofDeletions.map(({ release }) => release)];
const ofGossip = all.flatMap((release) => [
  { release, part: 'routes', facts: lostOfKeys, words: '`holders`' },
  { release, part: 'routes', facts: lostOfPeers, words: '`accepts_bulk`' },
  { release, part: 'commands', facts: lostOfPeers, words: '`accepts_bulk`' },
]);

const ofUrl = all.map((release) => ({
  release,
  part: 'help',
  facts: / --help: --url$/,
  words: 'no longer take `--url`',
}));

export const differences = [...ofFirst, ...ofDeletions, ...ofGossip, ...ofUrl];
