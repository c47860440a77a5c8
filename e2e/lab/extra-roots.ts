/*
 * Behind a proxy, NODE_EXTRA_CA_CERTS names the root certificates that downloads need. With that variable, Node.js 20
 * parses all roots at its start, which takes twice as long as the rest of the start. Tests start thousands of processes
 * and few of them download, so the value travels under another name.
 */

const NAME = 'NODE_EXTRA_CA_CERTS';
const ASIDE = 'SWARM_EXTRA_CA_CERTS';

/** Returns the environment for programs that download nothing. */
export function withoutExtraRoots({ [NAME]: file, ...others }: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return file === undefined ? others : { ...others, [ASIDE]: file };
}

/** Returns what a program that downloads needs in its environment. */
export function extraRoots(): Record<string, string> {
  const file = process.env[NAME] ?? process.env[ASIDE];
  return file === undefined ? {} : { [NAME]: file };
}
