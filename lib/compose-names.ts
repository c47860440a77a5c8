/** The file names that `docker compose` looks for by default, in its order of preference. */
export const COMPOSE_FILE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'] as const;
export const COMPOSE_OVERRIDE_NAMES = COMPOSE_FILE_NAMES.map((name) => name.replace('.', '.override.'));
