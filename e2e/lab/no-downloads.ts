/** The environment in which `swarm` downloads no Node.js, whatever the developer's shell has set. */
export const NO_DOWNLOADS = { SWARM_NODEJS: '', SWARM_NODEJS_MIRROR: 'off' } as const;
