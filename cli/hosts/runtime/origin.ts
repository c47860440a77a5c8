/** Where Node.js is downloaded from, unless $SWARM_NODEJS names a source. */

export const OFF = 'off';
export const isOff = (origin: string): boolean => origin.toLowerCase() === OFF;

/** Only entry points call this, so a test that builds its own `Io` cannot reach nodejs.org. */
export const nodejsOrigin = (env: NodeJS.ProcessEnv): string =>
  env['SWARM_NODEJS_MIRROR']?.trim() || 'https://nodejs.org/dist';
