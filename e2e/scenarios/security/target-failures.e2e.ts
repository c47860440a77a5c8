// Tier: rest
/** Real S3, SFTP and folder targets fail. The role `view` reads all that it can, and finds no address or password. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { SftpStore } from '../../backups/sftp.js';
import { FolderStore } from '../../backups/store.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { browserProblem } from '../../page/browser.js';
import { deploy } from '../../page/shop.js';
import { Stage } from '../../page/stage.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { inVenue } from '../../page/tours.js';
import { viewsOf } from '../../page/views.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

const DB_PASSWORD = randomBytes(8).toString('hex');
const TARGET_PASSWORD = randomBytes(8).toString('hex');
/** Each has a stack of the same name, with one volume. */
const TARGETS = ['bucket', 'server', 'disk'] as const;

/** The app prints its URL, as many do when they start. */
const stackFile = (target: string) => ({
  'x-backup': { to: target, schedule: '@never', max_pause: '10m' },
  services: {
    app: {
      image: 'busybox',
      init: true,
      command: ['sh', '-c', 'date >/data/note; echo connecting to $$DATABASE_URL; exec sleep 1d'],
      environment: [`DATABASE_URL=postgres://postgres:${DB_PASSWORD}@db`],
      volumes: ['data:/data'],
      stop_grace_period: '0s',
    },
  },
  volumes: { data: {} },
});

const VIEWER_COMMANDS = [
  'swarm status',
  'swarm status --format json',
  'swarm timeline',
  'swarm timeline --format json',
  'swarm volume ls',
  'swarm volume backups',
  'swarm stack backups',
  'swarm info',
  'docker service inspect $(docker service ls -q)',
  ...TARGETS.flatMap((name) => [
    `swarm volume inspect ${name}_data`,
    `swarm volume backups ${name}_data`,
    `swarm stack backups ${name}`,
    `swarm stack ps --no-trunc ${name}`,
    `swarm stack history ${name}`,
    `swarm service logs ${name}_app`,
    `swarm service logs --grep connecting ${name}_app`,
    `docker service ps --no-trunc ${name}_app`,
    `docker service logs ${name}_app`,
  ]),
];

/** Returns what the viewer's tab has received from the server, whether it shows that or not. */
async function readPages(stage: Stage): Promise<string> {
  const tab = await stage.open('/', 'view');
  const received: string[] = [];
  tab.page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => received.push(payload.toString())));
  await tab.page.reload();
  const paths = TARGETS.flatMap((stack) => [
    ...viewsOf({ stack, service: `${stack}_app`, volume: `${stack}_data`, node: 'h1' }).values(),
  ]);
  for (const path of new Set(paths)) {
    await tab.open(path);
    for (const button of await tab.page.getByRole('button', { name: /^List the / }).all()) await button.click();
    await tab.settled();
    received.push(await tab.page.locator('body').innerText());
  }
  await tab.close();
  return received.join('\n');
}

test('target-failures', { skip }, async (t) => {
  const image = await available(t, resticImage());
  if (!image) return;
  // h2 is no member: it has the servers, and is the viewer's machine.
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  await lab.startSwarmd('h1', ['--api', ':2376']);
  await cluster.form(1, 1);
  const s3 = await available(t, S3Store.start(lab, 'h2'));
  if (!s3) return;
  const [sftp, disk] = [await SftpStore.start(lab, 'h2', { port: 2222 }), await FolderStore.start(lab, 'h1')];
  await loadImage(lab, image);
  const write = folder(t);
  const flag = (name: string, text: string): string[] => [`--${name}-file`, write(name, text)];
  const access = {
    bucket: [...flag('access-key-id', ACCESS_KEY_ID), ...flag('secret-access-key', SECRET_ACCESS_KEY), s3.address],
    server: [...flag('ssh-key', sftp.sshKey), ...flag('known-hosts', sftp.knownHosts), sftp.address],
    disk: [disk.address],
  };
  const keys = [...flag('password', TARGET_PASSWORD), ...flag('recovery-key', 'a recovery key that is long enough')];
  const credentials = join(dirname(write('marker')), 'viewer');
  await cluster.swarm('access', 'add', 'viewer', '--role', 'view', '--out', credentials);
  const host = `tcp://${lab.address('h1')}:2376`;
  const ofDocker = { DOCKER_HOST: host, DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: credentials };
  const env = { ...ofDocker, SWARM_HOST: host, SWARM_CREDENTIALS: credentials };
  const hidden = [lab.address('h2'), '/var/lib/stores', 'vault@', ACCESS_KEY_ID, TARGET_PASSWORD, DB_PASSWORD];
  const hiddenPattern = new RegExp(`.{0,200}(${hidden.map((text) => RegExp.escape(text)).join('|')})(?!\\d).{0,50}`);

  async function readCommands(): Promise<string> {
    let output = '';
    for (const line of VIEWER_COMMANDS) {
      const { stdout, stderr } = await lab.exec('h2', ['bash', '-c', line], { env });
      assert.doesNotMatch(stderr, /unknown (command|option|flag)|Usage:/i, line);
      output += `$ ${line}\n${stdout}${stderr}`;
    }
    return output;
  }

  const tour = async (stage: Stage): Promise<void> => {
    /** `words`: what every role is told about each target. `raw`: what an admin finds in the timeline. */
    const failAndRead = async (words: Partial<Record<(typeof TARGETS)[number], string>>, raw: RegExp[]) => {
      for (const [name, text] of Object.entries(words)) {
        const { code, stderr } = await cluster.trySwarm('stack', 'backup', name);
        assert.ok(code !== 0 && stderr.includes(text), stderr);
      }
      const [commands, pages] = [await readCommands(), await readPages(stage)];
      for (const seen of [commands, pages]) {
        assert.equal(hiddenPattern.exec(seen)?.[0], undefined);
        for (const text of [...Object.values(words), 'connecting to postgres://postgres:(hidden)@db'])
          assert.ok(seen.includes(text), `${seen === pages ? 'no page' : 'no command'} has: ${text}`);
      }
      const timeline = await cluster.swarm('timeline', '--format', 'json', ...TARGETS);
      for (const pattern of raw) assert.match(timeline, pattern);
    };

    await stage.step('each kind of target takes a backup, and only an admin reads the password in a log', async () => {
      for (const name of TARGETS) {
        await cluster.swarm('backup-target', 'create', ...keys, ...access[name].toSpliced(-1, 0, name));
        await deploy(cluster, name, stackFile(name));
        await cluster.swarm('stack', 'backup', name);
      }
      assert.ok((await cluster.swarm('service', 'logs', 'disk_app')).includes(DB_PASSWORD));
    });

    await stage.step('the SFTP server refuses the key, and the disk is full', async () => {
      await lab.must('h2', ['mv', `${dirname(sftp.folder)}/user.pub`, `${dirname(sftp.folder)}/former.pub`]);
      await disk.fill();
      const words = { server: 'the backup target server refuses access', disk: 'the backup target disk is full' };
      await failAndRead(words, [/vault@\S+: Permission denied/, /no space left/]);
    });

    await stage.step('both servers are down, and the folder is gone', async () => {
      for (const server of [s3, sftp]) await server.stop();
      await lab.must('h1', ['sh', '-ec', 'umount -l "$0"; rmdir "$0"', disk.folder]);
      const words = {
        bucket: 'cannot reach the backup target bucket',
        server: 'cannot reach the backup target server',
        disk: 'lacks the folder of the backup target disk',
      };
      await failAndRead(words, [/dial tcp \S+:9000/, /connect to host \S+ port 2222/]);
    });
  };
  await inVenue(cluster, STEP_PATIENCE, (venue) => Stage.run(t, venue, tour));
});
