/**
 * The floors: the same results by the engine, restic and git alone. Nothing is checked, recorded or kept available, and
 * containers start all at once, in a bridge network of their stack. restic runs in a container, with one repository for
 * both volumes.
 */
import { shellWord } from '../../e2e/lab/run.js';
import { DEFAULT_RESTIC_IMAGE } from '../../model/volume/repository.js';
import type { Driver } from './driver.js';
import type { ShellResult } from './host-shell.js';
import { MARKER, VOLUMES, type Shop } from './shop.js';
import { HOSTS, MANAGER, WORKER } from './stage.js';

const NAMESPACE = 'com.docker.stack.namespace';

/** Runs scripts side by side, and fails if one does. */
const together = (scripts: string[]): string =>
  `pids=; ${scripts.map((script) => `{ ${script}; } & pids="$pids $!"`).join('; ')}; for pid in $pids; do wait $pid; done`;

export function createFloorDriver(shop: Shop): Required<Driver> {
  const { name, site, stage, inputs } = shop;
  const onWorker = (...scripts: string[]): Promise<ShellResult> => stage.shell(WORKER, scripts.join('\n'));
  const mount = (stack: string): string => VOLUMES.map((volume) => `-v ${stack}_${volume}:/v/${volume}`).join(' ');
  const start = (service: string, { slot = 1, stack = name } = {}): string => {
    const { image, command, labels } = shop.describeService(service);
    const flags = Object.entries({ ...labels, [NAMESPACE]: stack }).map(([key, value]) => `-l ${key}=${value}`);
    const extras = { web: '-p 80', app: mount(stack) }[service] ?? '';
    const words = command.map(shellWord).join(' ');
    return `docker run -d --init --name ${stack}_${service}.${slot} --network ${stack} ${flags.join(' ')} ${extras} ${image} ${words}`;
  };
  const stop = (container: string): string => `docker stop ${container}; docker rm ${container}`;
  const replace = (service: string): string => `${stop(`${name}_${service}.1`)}; ${start(service)}`;
  const listIds = (stack: string): string => `docker ps -aq -f label=${NAMESPACE}=${stack}`;
  const removeAll = (stack: string): string => `${listIds(stack)} | xargs -r docker rm -f`;
  const startAll = (stack: string): string =>
    `docker network create ${stack}; ${together([...inputs.services, 'app'].map((service) => start(service, { stack })))}`;
  const listAddedSlots = (): number[] => Array.from({ length: shop.webReplicas - 1 }, (_, index) => index + 2);
  const startAdded = (): string[] => listAddedSlots().map((slot) => start('web', { slot }));
  const restic = (args: string, stack = name): string =>
    `docker run --rm --network none --hostname floor -e RESTIC_PASSWORD=floor -v ${name}_repository:/repository \
      -v ${name}_cache:/root/.cache ${mount(stack)} ${DEFAULT_RESTIC_IMAGE} -r /repository ${args}`;
  let hasRepository = false;
  const backUp = (): string => {
    const init = hasRepository ? '' : `${restic('init')}; `;
    hasRepository = true;
    return init + restic('backup /v');
  };
  const restore = (stack: string): string => restic('restore latest --target /', stack);
  const update = (): Promise<ShellResult> => onWorker(together(inputs.changedServices.map(replace)));
  const build = `docker build -q --network none -t ${site} ${site}`;
  const startSite = `docker run -d --init --name ${site} -l ${NAMESPACE}=${site} ${site}`;
  const addTimes = (...results: ShellResult[]) => ({ seconds: results.reduce((sum, one) => sum + one.seconds, 0) });
  return {
    create: () => onWorker(startAll(name)),
    deploy: update,
    deployUnchanged: () => onWorker(`docker container inspect $(${listIds(name)})`),
    rollBack: update,
    scale: () => onWorker(together(startAdded())),
    showStatus: () => onWorker('docker ps'),
    readLogs: () => onWorker(`docker logs ${name}_web.1`),
    follow: () => onWorker(`git clone -q -b main /var/lib/git/shop.git ${site}`, build, startSite),
    deployCommit: () => onWorker(`git -C ${site} pull -q --ff-only`, build, stop(site), startSite),
    backUp: () => onWorker(backUp()),
    restore: () => onWorker(`docker stop ${name}_app.1`, restore(name), `docker start ${name}_app.1`),
    extract: () => onWorker(restic(`dump latest /v/data/${MARKER}`)),
    upgrade: () => onWorker(backUp(), replace('app')),
    upgradeAfterRehearsal: () =>
      onWorker(backUp(), restore(`${name}-copy`), startAll(`${name}-copy`), removeAll(`${name}-copy`), replace('app')),
    // The archive goes through the folder that the hosts share.
    move: async () =>
      addTimes(
        await onWorker(
          stop(`${name}_app.1`),
          `tar -cf moved.tar -C /var/lib/docker/volumes ${VOLUMES.map((volume) => `${name}_${volume}`).join(' ')}`,
        ),
        await stage.shell(
          MANAGER,
          `docker network create ${name}; ${VOLUMES.map((volume) => `docker volume create ${name}_${volume}`).join('; ')}
          tar -xf moved.tar -C /var/lib/docker/volumes; sync -f /var/lib/docker/volumes; ${start('app')}`,
        ),
      ),
    async drain() {
      const containers = [
        ...inputs.services.map((service) => `${name}_${service}.1`),
        ...listAddedSlots().map((slot) => `${name}_web.${slot}`),
      ];
      const starts = [...inputs.services.map((service) => start(service)), ...startAdded()];
      return addTimes(await stage.shell(MANAGER, together(starts)), await onWorker(together(containers.map(stop))));
    },
    async remove() {
      for (const host of HOSTS) await stage.shell(host, `${removeAll(name)}; ${removeAll(site)}`);
      return {};
    },
  };
}
