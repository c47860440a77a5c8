/** Jobs in the JSON of Nomad's API. */

/** The lab's image under another tag, since Nomad always pulls `latest`. */
export const NOMAD_IMAGE = 'busybox:lab';

const nanos = (seconds: number): number => seconds * 1e9;

export interface Group {
  name: string;
  count: number;
  command: readonly string[];
  init?: boolean;
  env?: Record<string, string>;
  /** The engine publishes it on a port that Nomad chooses. Nomad's bridge mode would need CNI and a pause image. */
  port?: number | undefined;
  /** The interval of an HTTP check of the port, which the agent makes. */
  checkSeconds?: number | undefined;
  update?: { canaries: number; minHealthySeconds: number };
  /** Changes of the job begin no deployment. */
  skipsDeployments?: boolean;
  killSeconds?: number;
}

export const sleepers = (count: number): Group => ({ name: 'app', count, command: ['sleep', '1000000'] });

export const jobOf = (name: string, groups: readonly Group[], meta: Record<string, string> = {}): object => ({
  Job: { ID: name, Meta: meta, TaskGroups: groups.map(groupOf) },
});

function groupOf(group: Group): object {
  const { name, count, command, init = false, env, port, checkSeconds, update, skipsDeployments, killSeconds } = group;
  const config = { image: NOMAD_IMAGE, args: command, init, ports: port ? ['http'] : [] };
  const check = checkSeconds && { Type: 'http', Path: '/', Interval: nanos(checkSeconds), Timeout: nanos(1) };
  return {
    Name: name,
    Count: count,
    Spreads: [{ Attribute: '${node.unique.id}', Weight: 100 }], // as in a swarm, instead of bin packing
    Networks: port ? [{ DynamicPorts: [{ Label: 'http', To: port }] }] : [],
    Services: check ? [{ Name: name, Provider: 'nomad', PortLabel: 'http', Checks: [check] }] : [],
    Update: update && {
      Canary: update.canaries,
      AutoPromote: update.canaries > 0,
      MinHealthyTime: nanos(update.minHealthySeconds),
    },
    ...(skipsDeployments && { Update: { MaxParallel: 0 } }),
    Tasks: [{ Name: name, Driver: 'docker', Config: config, Env: env, KillTimeout: killSeconds && nanos(killSeconds) }],
  };
}
