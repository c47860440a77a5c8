/** The project that the scenarios and the benchmark of following a branch push, and what they ask about it. */
import type { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';

export const SHOP_PORT = 8080;

/** The server is not root, so it can read only files with the modes of an ordinary checkout. */
export const SHOP_FILES = {
  'compose.yaml': `services:
  web:
    build: { context: app, network: none }
    user: '65534'
    init: true
    ports: ['${SHOP_PORT}:8080']
    x-ready: { path: /, port: 8080, start_period: 30s }
    deploy: { replicas: 2, update_config: { order: start-first, monitor: 1s } }
  store:
    build: { context: app, network: none }
    command: sleep 1d
    init: true
    volumes: ['./data:/data']
    deploy: { update_config: { monitor: 1s } }`,
  'app/Dockerfile': `FROM busybox
COPY . /app
RUN sh /app/build.sh
CMD ["sh", "/app/start.sh"]`,
  'app/build.sh': 'true',
  'app/start.sh': 'exec httpd -f -p 8080 -h /app/www',
  'app/www/index.html': 'version 1',
  '.gitignore': 'data',
};

export const createPage = (version: string | number): Record<string, string> => ({
  'app/www/index.html': `version ${version}`,
});

export interface ShownFollow {
  state: string;
  commit: { id: string } | null;
  message: string;
  log: string;
  deploy_key: string;
  commits: { id: string; outcome: string; waits_for: string | null; error_code: string | null }[];
}

/** Returns what `swarm stack follow` shows, or undefined while the host's manager cannot tell. */
export async function fetchFollow(lab: Lab, host: string, stack = 'shop'): Promise<ShownFollow | undefined> {
  const { stdout } = await lab.exec(host, ['swarm', 'stack', 'follow', stack, '--format', 'json']);
  return (JSON.parse(stdout) as { follow?: ShownFollow }).follow;
}

/** Waits until the swarm is done with the commit, however that has ended. */
export async function awaitCommit(lab: Lab, host: string, id: string): Promise<ShownFollow> {
  let shown: ShownFollow | undefined;
  const hasEnded = async (): Promise<boolean> => {
    shown = await fetchFollow(lab, host);
    return shown?.commit?.id === id && ['deployed', 'unchanged', 'failed', 'awaits_consent'].includes(shown.state);
  };
  await until(`commit ${id} has had its try`, hasEnded, { everyMs: 1_000 }).catch((cause: unknown) => {
    throw new Error(`the last state: ${JSON.stringify(shown)}`, { cause });
  });
  return shown as ShownFollow;
}
