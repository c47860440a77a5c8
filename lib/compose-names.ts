/** The names under which `docker compose` finds files by itself, in the order in which it prefers them. */
export const ORDINARY = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'] as const;
export const OVERRIDES = ORDINARY.map((name) => name.replace('.', '.override.'));
