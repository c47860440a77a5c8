/** The value of $SWARM_NODEJS_MIRROR that disables downloads of Node.js. */

export const ORIGIN_OFF = 'off';
export const isOriginOff = (origin: string): boolean => origin.toLowerCase() === ORIGIN_OFF;

/**
 * Returns the URL from which Node.js is downloaded for hosts, unless $SWARM_NODEJS names a source. Only entry points
 * call this, so a test that builds its own `Io` cannot reach nodejs.org.
 */
export const getNodejsOrigin = (env: NodeJS.ProcessEnv): string =>
  env['SWARM_NODEJS_MIRROR']?.trim() || 'https://nodejs.org/dist';
