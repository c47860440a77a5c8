/** What a user does to a running database. Faults come in between, and any step may fail. */
import { PRODUCTION, STAGING } from './project.js';
import type { RunningServer } from './servers.js';
import type { Site } from './site.js';
import type { User } from './user.js';

type Story = (site: Site, user: User) => Promise<unknown>;

/** Mostly long enough for a new task to start, and to write. */
const pause = (site: Site): Promise<void> => site.wait(300, 3_000, 3_000, 6_000);

/** Returns production's server, if `status` shows that no earlier command is still at work. */
async function findSettledServer(site: Site, user: User): Promise<RunningServer | undefined> {
  const health = await user.readStatus();
  const isSettled = health?.under_way.length === 0 && health.troubles.every(({ severity }) => severity !== 'critical');
  const [server, ...others] = site.servers;
  return isSettled && others.length === 0 && server?.service === user.database ? server : undefined;
}

/** Asks for a second server. The first must keep its directory, also while its own task is replaced. */
async function challenge(site: Site, user: User, addServer: () => Promise<unknown>): Promise<void> {
  const incumbent = await findSettledServer(site, user);
  await site.exclusion.protect(incumbent, async () => {
    await addServer();
    await pause(site);
    if (!incumbent || site.around.dice.chance(500)) return;
    const { host, container, service } = incumbent;
    if (site.around.dice.chance(500)) await user.run(`service update --detach --force ${service}`);
    else if (container.state === 'running') {
      site.around.trace(`fault: the server of ${service} crashes`);
      host.engine.exit(container.id, 1);
    }
    await site.wait(3_000, 8_000);
  });
}

const renameService: Story = async (site, user) => {
  const { dice } = site.around;
  const service = user.edits.service === 'db' ? 'postgres' : 'db';
  const rename = (flags: string): Promise<unknown> => {
    user.edit({ service });
    return user.deploy(flags);
  };
  if (dice.chance(400)) return rename('--prune');
  await challenge(site, user, () => rename(''));
  return user.deploy('--prune');
};

const renameVolume: Story = async (site, user) => {
  const { dice } = site.around;
  const before = user.edits.volume;
  user.edit({ volume: user.newName('db') });
  await user.deploy();
  await pause(site);
  if (dice.chance(600)) return rollBack(site, user);
  if (dice.chance(500)) return;
  user.edit({ volume: before });
  return user.deploy();
};

const rollBack: Story = (site, user) =>
  user.run(
    site.around.dice.chance(600)
      ? `stack rollback --detach ${PRODUCTION}`
      : `service rollback --detach ${user.database}`,
  );

const release: Story = (_site, user) => {
  user.edit({ release: user.edits.release + 1 });
  return user.deploy('--prune');
};

const deployStaging: Story = async (site, user) => {
  const { dice } = site.around;
  const { storage, server } = site.setup;
  // With another target, only a known server is recognized.
  const paths = ['direct', 'linked', server.isKnown ? 'nested' : 'direct'] as const;
  const variant = { hasOtherTag: dice.chance(400), path: storage === 'folder' ? dice.pick(paths) : 'direct' };
  await challenge(site, user, () => user.deploy('--prune', STAGING, variant));
  if (dice.chance(800)) await user.run(`stack rm ${STAGING}`);
};

const createService: Story = async (site, user) => {
  const { dice } = site.around;
  const [running] = site.servers;
  if (!running) return;
  const { mount, container, host } = running;
  const name = user.newName('extra');
  const flags = [
    `--mount type=${mount.type},source=${mount.source},target=${mount.target}`,
    ...(container.config.Env ?? []).filter((entry) => entry.startsWith('PGDATA=')).map((entry) => `--env ${entry}`),
    ...(dice.chance(500) ? [`--constraint node.hostname==${host.hostname}`] : []),
  ];
  const image = dice.pick(site.setup.server.images);
  await challenge(site, user, () =>
    user.run(`service create --detach --no-resolve-image --name ${name} ${flags.join(' ')} ${image}`),
  );
  if (dice.chance(800)) await user.run(`service rm ${name}`);
};

/** On another host, a second replica would have a directory of its own. An unknown program may be made for replicas. */
const scale: Story = async (site, user) => {
  const { isPinned, server, hosts } = site.setup;
  const replicas = server.isKnown && (isPinned || hosts === 1) ? site.around.dice.pick([0, 2, 2]) : 0;
  await user.run(`service scale --detach ${user.database}=${replicas}`);
  await pause(site);
  await user.run(`service scale --detach ${user.database}=1`);
};

/** Another server may take the directory meanwhile. */
const stopAndStart: Story = async (site, user) => {
  const { dice } = site.around;
  const [noun, name] = dice.chance(500) ? ['service', user.database] : ['stack', PRODUCTION];
  await user.run(`${noun} stop --detach ${name}`);
  await pause(site);
  if (dice.chance(400)) await user.deploy('--prune', STAGING);
  await pause(site);
  await user.run(`${noun} start --detach ${name}`);
};

const removeStack: Story = async (site, user) => {
  const { dice } = site.around;
  await user.run(`stack rm ${PRODUCTION}`);
  await pause(site);
  if (dice.chance(400)) await user.deploy('--prune', STAGING);
  await pause(site);
  await dice.pick([
    () => user.deploy(),
    () => user.run(`stack rollback --detach ${PRODUCTION}`),
    () => user.run(`stack restore --replace ${PRODUCTION}`),
  ])();
};

const convertFolders: Story = async (site, user) => {
  await user.deploy('--prune --convert-folders');
  await site.wait(1_000, 8_000, 8_000);
};

/** Gives the database another directory. */
const moveData: Story = (site, user) => (site.setup.storage === 'folder' ? convertFolders : renameVolume)(site, user);

const restoreStack: Story = async (site, user) => {
  const { dice } = site.around;
  await user.run(`stack backup ${PRODUCTION}`);
  await dice.pick([moveData, moveData, renameService, release])(site, user);
  await pause(site);
  if (dice.chance(400)) await user.run(`stack rm ${PRODUCTION}`);
  await pause(site);
  await user.run(`stack restore --replace ${PRODUCTION}`);
};

/** Without a new backup, the last one may be older than the stack. That is like a new swarm on the same hosts. */
const restoreManagers: Story = async (site, user) => {
  const { dice } = site.around;
  if (dice.chance(750)) site.hostAdmin.backUpManagers();
  await site.wait(1_000);
  await dice.pick([moveData, moveData, moveData, renameService, deployStaging])(site, user);
  await pause(site);
  site.hostAdmin.restoreManagers();
  await site.wait(3_000, 15_000);
  if (dice.chance(500)) await user.deploy(dice.pick(['', '--prune']));
};

export const STORIES: readonly Story[] = [
  ...[renameService, renameService, deployStaging, deployStaging, moveData, moveData, restoreManagers, restoreManagers],
  ...[rollBack, release, createService, scale, stopAndStart, removeStack, restoreStack],
];
