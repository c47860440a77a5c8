/*
 * Behind a proxy, NODE_EXTRA_CA_CERTS names the root certificates that downloads need. swarmd reads that variable
 * too, and a test must not depend on the roots of the machine that runs it. So the value travels under another name.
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
