/** Where Node.js is downloaded from, unless $SWARM_NODEJS names a source. */

export const ORIGIN_OFF = 'off';
export const isOriginOff = (origin: string): boolean => origin.toLowerCase() === ORIGIN_OFF;

/** Only entry points call this, so a test that builds its own `Io` cannot reach nodejs.org. */
export const getNodejsOrigin = (env: NodeJS.ProcessEnv): string =>
  env['SWARM_NODEJS_MIRROR']?.trim() || 'https://nodejs.org/dist';
