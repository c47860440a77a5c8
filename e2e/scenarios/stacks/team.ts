/** A manager, a worker, and a team that deploys notes-app.ts to them with certificates. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import type { Image } from '../../images/image.js';
import { file, layerOf } from '../../images/layer.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { nodeLayer } from '../../images/programs.js';
import { modules } from '../../images/voting-app.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const COMPOSE = `name: shop
x-app: &app
  image: notes
  pull_policy: never
  volumes: ['./schema:/schema:ro']
services:
  web:
    <<: *app
    env_file: .env
    networks: [default, proxy]
    environment:
      DATABASE_URL: postgres://shop:\${DB_PASSWORD}@db/shop
      BANNER: \${BANNER:-none}
    depends_on: { migrate: { condition: service_completed_successfully } }
    x-route: \${DOMAIN}:8080,tls=none
  migrate:
    <<: *app
    command: migrate
    environment: ['DATABASE_URL=postgres://shop:\${DB_PASSWORD}@db/shop']
    depends_on: { db: { condition: service_healthy } }
  db:
    image: postgres:15
    pull_policy: never
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: '\${DB_PASSWORD}' }
    volumes: ['db:/var/lib/postgresql/data']
    healthcheck: { test: pg_isready -h 127.0.0.1 -U shop, interval: 3s, start_period: 5m }
volumes: { db: {} }
networks: { proxy: { external: true } }`;

export interface Page {
  notes: string[];
  /** The schema of each run of the migration. */
  runs: number[];
  release: number;
  banner: string;
  /** The digest of SESSION_KEY. */
  key: string;
}

async function notesImage(): Promise<Image> {
  const app = await layerOf([
    file('app/main.mjs', join(import.meta.dirname, 'notes-app.js')),
    ...(await modules(['pg'])),
  ]);
  return { name: 'notes:latest', config: { Entrypoint: ['node', '/app/main.mjs'] }, layers: [await nodeLayer(), app] };
}

/** Returns undefined if an image is not available. */
export async function teamWithApp(t: TestContext) {
  const images = await available(t, Promise.all([notesImage(), postgresImage(), haproxyImage()]));
  if (!images) return undefined;
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  await lab.startSwarmd('h1', ['--api', ':2376']);
  await cluster.form(2, 1, ['--availability', 'drain']);
  for (const image of images) await loadImage(lab, image, ['h2']);
  await loadImage(lab, images[2], ['h1']);
  await cluster.swarm('network', 'create', 'proxy');
  const root = dirname(folder(t)('compose.yaml', COMPOSE));
  const transcript: string[] = [];

  /** Returns what runs a script in this member's folder, and returns all that it prints. */
  const member = async (name: string, ...rights: string[]) => {
    const credentials = await cluster.swarm('access', 'add', name, ...rights, '--out', join(root, `${name}.keys`));
    const env = { SWARM_HOST: `tcp://${lab.address('h1')}:2376`, SWARM_CREDENTIALS: credentials.trim(), HOME: root };
    return async (script: string): Promise<string> => {
      const whole = `exec 2>&1; mkdir -p ${root}/${name}; cd ${root}/${name}\n${script}`;
      const { code, stdout } = await lab.exec('h2', ['bash', '-eo', 'pipefail', '-c', whole], { env });
      assert.equal(code, 0, `${script}\n${stdout}`);
      transcript.push(stdout);
      return stdout;
    };
  };
  const ana = await member('ana', '--role', 'admin');
  const ci = await member('ci', '--role', 'deploy', '--stack', 'shop,staging,pr-*', '--share', 'network:proxy');
  await ana(`git init -q; git config user.name ana; git config user.email ana@example.com
    mv ../compose.yaml .; echo .env >.gitignore; mkdir schema; echo 'CREATE TABLE notes (text text)' >schema/migrations.sql
    git add .; git commit -qm 'First release'`);

  const request = (host: string, note: string) =>
    lab.exec('h1', ['curl', '-sS', '--fail-with-body', '-H', `Host: ${host}`, `http://${lab.address('h2')}/${note}`]);
  const visit = async (host: string, note = ''): Promise<Page> => {
    const { code, stdout, stderr } = await request(host, note);
    assert.equal(code, 0, stdout + stderr);
    return JSON.parse(stdout) as Page;
  };
  const untilServed = (host: string, isServed = true) =>
    until(
      `${host} is ${isServed ? 'served' : 'gone'}`,
      async () => ((await request(host, '')).code === 0) === isServed,
    );
  return { cluster, member, ana, ci, visit, untilServed, transcript };
}
