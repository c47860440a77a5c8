/** The value of $SWARM_NODEJS_MIRROR that disables downloads of Node.js. */

export const NODEJS_MIRROR_OFF = 'off';
export const isNodejsMirrorOff = (origin: string): boolean => origin.toLowerCase() === NODEJS_MIRROR_OFF;

/**
 * Returns the base URL from which Node.js is downloaded for hosts, unless $SWARM_NODEJS names another source. Only the
 * program's entry points call this, and pass the URL on, so tests cannot reach nodejs.org by accident.
 */
export const getNodejsOrigin = (env: NodeJS.ProcessEnv): string =>
  env['SWARM_NODEJS_MIRROR']?.trim() || 'https://nodejs.org/dist';
