/** The jobs by `swarm`, and by `docker` at our Docker API, on the manager's host. */
import type { Driver } from './driver.js';
import type { ShellResult } from './host-shell.js';
import { MARKER, type Shop } from './shop.js';
import { MANAGER, WORKER } from './stage.js';

export function createCommandDriver(shop: Shop): Required<Driver> {
  const { name, site, stage } = shop;
  const swarm = (args: string): Promise<ShellResult> => stage.shell(MANAGER, `swarm ${args}`);
  const deploy = (flags = ''): Promise<ShellResult> => {
    shop.writeProject();
    return swarm(`stack deploy ${flags} ${name}`);
  };
  return {
    create: deploy,
    deploy,
    deployUnchanged: deploy,
    rollBack: () => swarm(`stack rollback ${name}`),
    scale: () => swarm(`service scale ${name}_web=${shop.webReplicas}`),
    showStatus: () => swarm('status'),
    readLogs: () => swarm(`service logs ${name}_web`),
    async follow() {
      const git = await stage.git;
      await swarm(`stack follow ${site} ${git.sshUrl} --interval 1h`);
      const { output } = await swarm(`stack follow ${site} --format json`);
      await git.authorize((JSON.parse(output) as { follow: { deploy_key: string } }).follow.deploy_key);
      return swarm(`stack follow ${site} --now`);
    },
    deployCommit: () => swarm(`stack follow ${site} --now`),
    backUp: () => swarm(`stack backup ${name}`),
    restore: () => swarm(`stack restore --yes ${name}`),
    extract: () => swarm(`volume extract ${name}_data ${MARKER} - | tar -xO`),
    upgrade: deploy,
    upgradeAfterRehearsal: () => deploy('--rehearse'),
    move: () => swarm(`volume move ${name}_data ${MANAGER}`),
    drain: () => swarm(`node update --availability drain --wait ${WORKER}`),
    async remove() {
      if (shop.siteVersion > 0) await swarm(`stack follow ${site} --stop; swarm stack rm --detach=false ${site}`);
      return swarm(`stack rm --volumes --yes ${name}`);
    },
  };
}

/** `docker` is detached, since it would wait five seconds of its own for a service. So the engines tell the end. */
export function createDockerDriver(shop: Shop): Driver {
  const { name, stage, inputs } = shop;
  const docker = (script: string): Promise<ShellResult> =>
    stage.shell(MANAGER, `export DOCKER_HOST=unix:///run/swarm/docker.sock; ${script}`);
  const deploy = (): Promise<ShellResult> => {
    shop.writeProject();
    return docker(`docker stack deploy -c compose.yaml ${name}`);
  };
  return {
    create: deploy,
    deploy,
    deployUnchanged: deploy,
    rollBack: () =>
      docker(inputs.changedServices.map((service) => `docker service rollback --detach ${name}_${service}`).join('; ')),
    scale: () => docker(`docker service scale --detach ${name}_web=${shop.webReplicas}`),
    showStatus: () => docker('docker service ls'),
    readLogs: () => docker(`docker service logs ${name}_web`),
    upgrade: deploy,
    drain: () => docker(`docker node update --availability drain ${WORKER}`),
  };
}
