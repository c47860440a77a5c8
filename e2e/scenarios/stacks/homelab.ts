/** Stacks with host folders follow a branch with the role `deploy`. Their folders are in a tmpfs of h1. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import type { LabGitServer } from '../../lab/git-server.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';

const PRIVATE_TEXT = 'only for the host';
const HOST_SETUP = `
mount -t tmpfs tmpfs /srv
mkdir -p /srv/media/films /srv/apps/player /srv/apps/vpn /srv/apps/notes /srv/private
echo a film >/srv/media/films/file
echo a setting >/srv/apps/notes.conf
echo ${PRIVATE_TEXT} >/srv/private/file`;

/** At each start, a service notes what it finds in /films, if it has that. */
const createService = (...lines: string[]): string => `
    image: busybox
    pull_policy: never
    command: sh -c 'cat /films/file >>/config/seen; exec sleep 1d'
    stop_grace_period: 0s
    deploy: { update_config: { monitor: 1s } }
    ${lines.join('\n    ')}`;

const STACKS = {
  media: `services:
  loader:${createService('volumes: [/srv/media:/data, /etc/localtime:/etc/localtime:ro]')}
  player:${createService('volumes: [/srv/media/films:/films:ro, /srv/apps/player:/config, /etc/localtime:/etc/localtime:ro]')}`,
  vpn: `services:
  tunnel:${createService('cap_drop: [ALL]', 'cap_add: [NET_ADMIN, CHOWN]', "ports: ['853:853']", 'volumes: [/srv/apps/vpn:/config, /etc/localtime:/etc/localtime]')}`,
  notes: `services:
  app:${createService(
    'volumes:',
    '  - /etc/localtime:/etc/localtime:ro',
    '  - /srv/apps/notes.conf:/etc/notes.conf:ro',
    '  - /srv/apps/notes:/notes',
    '  - { type: bind, source: /srv/apps/notes/uploads, target: /uploads, bind: { create_host_path: true } }',
  )}`,
};

export async function followHomelab(t: TestContext, cluster: Cluster, git: LabGitServer): Promise<void> {
  const chapter = chapters(t);
  const onHost = (script: string): Promise<string> => cluster.lab.must('h1', ['sh', '-ec', script]);
  const findContainer = (service: string): string =>
    `$(docker ps -q -f label=com.docker.swarm.service.name=${service})`;
  const inTask = (service: string, script: string): Promise<string> =>
    onHost(`docker exec ${findContainer(service)} sh -c '${script}' 2>&1 || :`);

  await chapter('three stacks with host folders follow with the role deploy, after one command each', async () => {
    await onHost(HOST_SETUP);
    await git.run('git init -q -b main ../homelab');
    for (const [stack, text] of Object.entries(STACKS))
      await git.run(`mkdir ../homelab/${stack}; cat >../homelab/${stack}/compose.yaml`, text);
    await git.run('cd ../homelab; git add -A; git commit -q -m "Add the apps"');
    const url = git.sshUrl.replace(/shop\.git$/, 'homelab');
    const follow = async (stack: string): Promise<string> => {
      const setup = await cluster.swarm('stack', 'follow', stack, url, '--folder', stack);
      await git.run('cat >>../authorized_keys', `${/^ssh-ed25519 .*/m.exec(setup)?.[0]}\n`);
      const { stderr } = await cluster.trySwarm('stack', 'follow', stack, '--now');
      assert.doesNotMatch(stderr, /certificate|localtime/);
      const command = must(/"(swarm stack share .*?)"/.exec(stderr)?.[1], stderr);
      assert.match(await onHost(`${command} 2>&1`), /is deployed as revision 1/);
      return command;
    };
    const commands: string[] = [];
    for (const stack of Object.keys(STACKS)) commands.push(await follow(stack));
    assert.deepEqual(commands, [
      printedIn('git.md', '## Use folders of the host').trim(),
      'swarm stack share vpn path:/srv/apps/vpn capability:NET_ADMIN port:853',
      'swarm stack share notes path:/srv/apps/notes.conf:ro path:/srv/apps/notes',
    ]);
    assert.equal(await inTask('media_player', 'cat /films/file'), 'a film\n');
    assert.match(await inTask('media_player', 'touch /films/new'), /Read-only/);
    assert.match(await inTask('media_loader', 'mknod /data/null c 1 3'), /not permitted/);
    assert.match(await inTask('vpn_tunnel', 'ip link set lo mtu 1400 && grep localtime /proc/mounts'), / ro,/);
    assert.equal(await inTask('notes_app', 'cp /etc/notes.conf /uploads/file'), '');
    assert.equal(await onHost('cat /srv/apps/notes/uploads/file'), 'a setting\n');
  });

  await chapter('a link that a container puts into a shared folder reaches nothing outside it', async () => {
    assert.equal(await inTask('media_loader', 'mv /data/films /data/moved; ln -s /srv/private /data/films'), '');
    assert.equal(await onHost('cat /srv/media/films/file'), `${PRIVATE_TEXT}\n`);
    assert.match(await inTask('media_loader', 'cat /data/films/file'), /No such file/);
    const player = (await onHost(`echo ${findContainer('media_player')}`)).trim();
    assert.equal(await onHost(`docker cp ${player}:/films/file - | tar xO`), 'a film\n');
    // The agent soon ends a container that was restarted, or releases its pin before that.
    await onHost(`docker restart -t 0 ${player} || :`);
    await cluster.swarm('service', 'update', '--detach', '--force', 'media_player');
    const mount = 'type=bind,source=/srv/media/films,target=/films,readonly';
    const flags = ['--detach', '--no-resolve-image', '--constraint', 'node.hostname==h1', '--mount', mount];
    await cluster.swarm('service', 'create', '--name', 'indexer', ...flags, 'busybox', 'sleep', '1d');
    for (const service of ['media_player', 'indexer']) {
      await cluster.until(`a task of ${service} is rejected`, () =>
        cluster.tasks(service).some(({ status }) => status.err.includes('/srv/media/films is a symbolic link')),
      );
    }
    assert.match(await onHost('cat /srv/apps/player/seen'), /^(a film\n)+$/);
  });

  await chapter('a share is withdrawn after its last use, and the files stay', async () => {
    const withdraw = ['stack', 'unshare', 'notes', 'path:/srv/apps/notes'];
    assert.match((await cluster.trySwarm(...withdraw)).stderr, /still needs that: its service notes_app mounts/);
    await cluster.swarm('service', 'rm', 'indexer', 'media_loader', 'media_player', 'vpn_tunnel', 'notes_app');
    await cluster.swarm(...withdraw);
    assert.match(await cluster.swarm('stack', 'share', 'notes'), /^STACK.*\nnotes +path:\S+conf:ro +read-only\n$/);
    for (const stack of Object.keys(STACKS)) await cluster.swarm('stack', 'follow', stack, '--stop');
    await until('h1 has no pins', async () => (await onHost('ls /run/.swarm-mounts')) === '');
    assert.equal(await onHost('cat /srv/media/moved/file /srv/apps/notes/uploads/file'), 'a film\na setting\n');
  });
}
