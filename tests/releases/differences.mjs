// Where this build differs from a release on purpose. `facts` matches "PROBE: FACT" for the facts
// that are gone, and `words` are in the release's section of docs/upgrading.md.
export const differences = [];
