// Tier: rest
/** Keeps the output true that the guides show for a small shop, where no other scenario runs those commands. */
import { dirname } from 'node:path';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { startPebble } from '../../routes/pebble.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { assertShownIn, printedIn } from '../printed.js';
import { Vault } from '../sets/vault.js';

const NODES = ['h1', 'h2', 'h3'];
const AUTHORITY = 'h4';
const SHOP = 'shop.example.com';
const STAGING = 'staging.example.com';

const DOCKERFILE = `FROM busybox
RUN mkdir /www && echo hats >/www/index.html
STOPSIGNAL SIGKILL
CMD ["sh", "-c", "echo listening on port 8080; exec httpd -f -p 8080 -h /www"]`;

const STACK = `name: shop
x-backup: { to: vault, schedule: '@never' }
services:
  web:
    build: web
    x-route: \${DOMAIN:-${SHOP}}:8080
    environment: { LOG_LEVEL: '\${LOG_LEVEL}', SESSION_KEY: '\${SESSION_KEY}' }
    deploy: { replicas: 2, resources: { limits: { memory: 512M } } }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: open }
    volumes: ['db:/var/lib/postgresql/data']
    healthcheck: { test: pg_isready --host 127.0.0.1, interval: 2s, start_period: 10m }
volumes:
  db: { x-standby: false }`;

const COMPOSE_PROJECT = `services:
  web:
    image: busybox
    restart: unless-stopped
    ports: ['8080:80']
    volumes: ['./html:/www:ro', './data:/data']`;

test('guides: the output that they show is what their commands print', async (t) => {
  const cluster = await clusterWith(t, [postgresImage(), haproxyImage()], () => Cluster.up(t, 4, 3, 3));
  if (!cluster) return;
  const { lab } = cluster;
  const chapter = chapters(t);
  const project = dirname(folder(t)('compose.yaml', STACK));
  const pebble = await startPebble(lab, AUTHORITY);
  await cluster.swarm('update', ...pebble.flags);
  const addresses = NODES.map((host) => lab.address(host));
  for (const name of [SHOP, STAGING]) await pebble.setName(name, addresses);

  // As on a laptop, only the command sees the project at its path.
  const type = (script: string, input?: string): Promise<string> => {
    const commands = script
      .replace(/host-(\d)/g, 'h$1')
      .replace(/swarm stack (deploy|plan)/g, '$& --resolve-image never');
    const prelude = `exec 2>&1; mount --bind ${project} /mnt; cd /mnt; export SWARM_AUTHOR=ana`;
    return lab.must('h1', ['unshare', '--mount', 'bash', '-ec', `${prelude}\n${commands}`], { input });
  };
  const runAndCompare = async (page: string, mark: string): Promise<void> =>
    assertShownIn(page, mark, await type(printedIn(page, mark)));
  const untilPrints = async (command: string, pattern: RegExp): Promise<string> => {
    let output = '';
    const matches = async (): Promise<boolean> => pattern.test((output = await type(`${command} || true`)));
    await until(`${command} prints ${pattern}`, matches, { everyMs: 2000 });
    return output;
  };
  const untilWell = (): Promise<string> => untilPrints('swarm status', /^(All is well|No problems)/);

  await chapter('a new swarm', async () => {
    await cluster.agreed(NODES);
    await runAndCompare('install.md', 'Check the result:');
    await runAndCompare('recovery.md', '## Back up the managers');
    await type('rm swarm-backup; mkdir -p old/shop/html; echo hats >old/shop/html/index.html');
    await type('cat >old/shop/compose.yaml', COMPOSE_PROJECT);
    assertShownIn('compose.md', '## To a new cluster', await type('cd old/shop; swarm stack plan'));
    await type('rm -r old');
  });

  await chapter('the web UI and autolock', async () => {
    const ui = 'swarm ui >ui.log 2>&1 & until grep -qs http ui.log; do kill -0 $!; sleep 1; done; kill $!; cat ui.log';
    assertShownIn('web-ui.md', '## Open the web UI', await type(ui));
    assertShownIn('security.md', '## Lock managers (autolock)', await type('swarm update --autolock=true'));
    await type('swarm update --autolock=false');
  });

  await chapter('a first deploy', async () => {
    await new Vault(t).addAsOnlyTarget(cluster);
    await type('mkdir web; cat >web/Dockerfile', DOCKERFILE);
    await type('swarm stack env set shop LOG_LEVEL=debug; swarm stack env set --generate shop SESSION_KEY');
    await runAndCompare('images.md', '## Build and deploy in one step');
    assertShownIn('stacks.md', '## Variables', await type('swarm stack env ls shop'));
    for (const host of NODES) await pebble.certificateAt(host, SHOP);
    await runAndCompare('services.md', '## How many tasks');
    assertShownIn('logs.md', '# Logs', await type('swarm logs --tail 20 shop_web'));
    assertShownIn('networking.md', '## Troubleshooting', await untilPrints('swarm network verify', /^(?!.*differ)/s));
    await type('swarm access add ci --role deploy --stack shop; swarm access add grafana --role view');
    assertShownIn('access.md', '## List and revoke access', await type('swarm access ls'));
  });

  await chapter('a change', async () => {
    await type('sed -i s/512M/128M/ compose.yaml');
    assertShownIn('stacks.md', '## Plan before you deploy', await type('swarm stack plan --build'));
    await type('swarm stack deploy --build');
    assertShownIn('monitoring.md', '## What happened', await type('swarm timeline shop_web --since 7d'));
    await type('swarm service create --detach --no-resolve-image --name report --constraint node.role==worker busybox');
    assertShownIn('services.md', '### Why is a task pending?', await untilPrints('swarm task why report', /VERDICT/));
    await type('swarm service rm report');
  });

  await chapter('backups', async () => {
    await untilPrints('swarm volume backups', /^shop_db .* ago .* ok\b/m);
    await runAndCompare('stack-backups.md', 'Try a backup and a test now:');
    assertShownIn('restores.md', '## Restore a stack', await type('swarm stack backups shop'));
  });

  await chapter('a staging stack', async () => {
    await type('swarm stack env set staging LOG_LEVEL=debug');
    await runAndCompare('staging.md', '## Make a staging stack');
    await untilPrints('swarm volume backups', /^staging_db .* ago .* ok\b/m);
    await runAndCompare('staging.md', '## Remove staging');
  });

  await chapter('a move, a drain and a switchover', async () => {
    const moveAwayFrom = async (host: string): Promise<void> => {
      if (new RegExp(`\\b${host}\\b`).test(await type(`swarm service ps -f desired-state=running shop_db`)))
        await type('swarm volume move shop_db');
    };
    await moveAwayFrom('h2');
    await type('swarm volume rm --stale shop_db');
    await untilWell();
    await runAndCompare('volumes.md', '## Move a volume to another node');
    assertShownIn('volumes.md', '# Volumes', await type(`script -qec 'stty cols 140; swarm volume ls' /dev/null`));
    const busy = (await type(`swarm service ps -f desired-state=running --format '{{.Node}}' shop_web`))
      .split('\n')
      .find((host) => host !== 'h2');
    const drain = printedIn('maintenance.md', '## Drain a node').replaceAll('NODE', busy ?? '');
    assertShownIn('maintenance.md', '## Drain a node', await type(drain));

    await type(`swarm volume rm --stale shop_db; sed -i 's/x-standby: false/x-standby: true/' compose.yaml`);
    await type('swarm stack deploy --build');
    await untilPrints('swarm volume inspect --pretty shop_db', /in sync/);
    await untilWell();
    await runAndCompare('standby.md', '## Switch over');
    await type(`sed -i 's/x-standby: true/x-standby: false/' compose.yaml; swarm stack deploy --build`);
    await untilWell();
    await moveAwayFrom('h1');
    await type('swarm volume rm --stale shop_db');
  });

  let lostHost = '';

  await chapter('a lost host', async () => {
    await untilPrints('swarm volume backup shop_db', /stored/);
    await untilWell();
    lostHost = (await type(`swarm service ps -f desired-state=running --format '{{.Node}}' shop_db`)).trim();
    await lab.powerOff(lostHost);
    assertShownIn('monitoring.md', '## Cluster health', await untilPrints('swarm status', /swarm node restore/));
    const restore = `${printedIn('recovery.md', '## When a host is lost')
      .trim()
      .replace(/host-2$/, lostHost)} --yes`;
    assertShownIn('recovery.md', '## When a host is lost', await type(restore));
  });

  await chapter('a lost quorum', async () => {
    await lab.powerOff(lostHost === 'h2' ? 'h3' : 'h2');
    assertShownIn('recovery.md', '## Loss of quorum', await untilPrints('swarm node ls', /1 of 3 managers/));
    assertShownIn('recovery.md', '### Force a new cluster', await type('swarm init --force-new-cluster'));
  });
});
