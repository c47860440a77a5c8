/** A project with writable folders and backup sets, which a laptop deploys to the node h1. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { LabSsh } from '../../lab/ssh.js';
import { available } from '../available.js';
import { findBackupCommands } from '../backup-commands.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Laptop } from '../laptop.js';
import { containerOf, runIn } from './containers.js';

const IDLE = 'image: busybox, pull_policy: never, command: sleep 1d, stop_signal: SIGKILL, network_mode: none';
const PROJECT = `x-backup: { to: vault, schedule: '@never' }
services:
  app: { ${IDLE}, user: '1000', x-pre-deploy: [sh, /m/src/migrate], deploy: { update_config: { monitor: 1ms } },
    volumes: ['./src:/m/src', './files:/m/files', './app.ini:/m/app.ini'] }
  web: { ${IDLE}, deploy: { replicas: 2, update_config: { monitor: 1ms } }, volumes: ['./html:/w:ro'] }
`;
const FILES = `mkdir -p src html files/uploads; touch files/uploads/.gitkeep
  printf '*.key\\n/files/uploads/*\\n!.gitkeep\\n' >.gitignore
  echo v1 | tee src/index app.ini html/page files/settings; echo true >src/migrate`;

/** `release`: the folder of the version that both hosts begin with. Returns undefined if restic is not available. */
export async function siteWithFolders(t: TestContext, release?: string) {
  const restic = await available(t, resticImage());
  if (!restic) return undefined;
  const cluster = await Cluster.up(t, 2, 0);
  const { lab } = cluster;
  if (release) for (const host of ['h1', 'h2']) lab.install(host, release);
  await cluster.form(1, 1);
  await loadImage(lab, restic, ['h1']);
  const write = folder(t);
  const [password, key] = [write('password', 'a password'), write('key', 'a recovery key of the site')];
  const vault = join(dirname(password), 'vault');
  mkdirSync(vault);
  const { target } = await findBackupCommands(cluster);
  await cluster.swarm(...target, 'create', '--password-file', password, '--recovery-key-file', key, 'vault', vault);
  const ssh = await LabSsh.of(lab);
  await ssh.serve('h1');
  const laptop = new Laptop(lab, 'h2', { ...(await ssh.client('h2')), SWARM_HOST: 'ssh://root@h1' });
  await laptop.run(`mkdir site; cd site; cat >compose.yaml; ${FILES}`, PROJECT);
  return {
    cluster,
    /** Runs a script in the project's folder, and returns all that it prints. */
    type: (script: string) => laptop.run(`exec 2>&1; cd site; ${script}`),
    inApp: async (script: string) =>
      (await runIn(lab, await containerOf(lab, ['h1'], 'site_app'), `cd /m; ${script}`)).trim(),
  };
}
