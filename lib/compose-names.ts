/** The file names that `docker compose` looks for by default, in its order of preference. */
export const ORDINARY = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'] as const;
export const OVERRIDES = ORDINARY.map((name) => name.replace('.', '.override.'));
