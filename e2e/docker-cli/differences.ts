/** The intended differences from Docker, each with its reason. All others are faults. */
import type { Difference } from './outcomes.js';

export interface Meant {
  reason: string;
  /** Applies only to matching commands. Default: to all. */
  command?: RegExp;
  /** Applies only to matching places, as in `Difference`. Default: to everything that the command did. */
  where?: RegExp;
  /** Applies only to certain values. Default: to any. A missing value is "". */
  when?: (docker: string, swarm: string) => boolean;
}

export const MEANT: readonly Meant[] = [
  {
    reason: 'how a service is reached is shown also while it has neither port nor network',
    where: /\.Endpoint\.Spec\.Mode$/,
    when: (docker, swarm) => docker === '' && /^"(vip|dnsrr)"$/.test(swarm),
  },
  {
    reason: 'a refusal says what it is about, after the words of Docker',
    where: /^stderr$/,
    when: (docker, swarm) => docker !== '' && swarm.toLowerCase().startsWith(`${docker.trimEnd().toLowerCase()}: `),
  },
  {
    reason: 'a refusal names the field and the words that it knows',
    where: /^stderr$/,
    when: (docker, swarm) => /daemon: (invalid|unrecognized) /.test(docker) && /: one of [-a-z, ]+\n?$/.test(swarm),
  },
  {
    reason: 'a refusal names the constraint and what would be right',
    command: /--constraint/,
    when: (docker, swarm) => /constraint expected|is invalid/.test(docker) && / invalid constraint "/.test(swarm),
  },
  {
    reason: 'a refusal says the name that the user knows, not the id',
    when: (docker, swarm) => docker === swarm.replace(/service \w+ does/, 'service <id> does'),
  },
  {
    reason: 'a rollback returns to what is known to run, not to an image that never did',
    command: /PreviousSpec\.TaskTemplate\.ContainerSpec\.Image/,
  },
  {
    reason: 'each cluster cuts its subnets from what is free, and numbers them',
    where: /\.IPAM\.Config\[0\]\.(Gateway|Subnet)$|\.vxlanid_list$/,
    when: (docker, swarm) => [docker, swarm].every((text) => /^"(10\.(0|237)\.\d+\.(0\/24|1)|4\d{3})"$/.test(text)),
  },
  {
    reason: 'the ingress network has a larger subnet, at the end of the pool',
    when: (docker, swarm) =>
      /^"10\.(0|20)\.0\.\d+(\/2[46])?"$/.test(docker) && /^"10\.(255\.0|20\.240)\.\d+(\/(16|20))?"$/.test(swarm),
  },
  {
    reason: 'a network also says how many addresses are given and what is reserved',
    where: /\.(AddressesInUse|Reserved)$/,
    when: (docker) => docker === '',
  },
  {
    reason: 'addresses that a node keeps for containers run by hand are not free',
    where: /\.Status\.IPAM\.Subnets\..+\.(DynamicIPsAvailable|IPsInUse)$/,
    when: (docker, swarm) => Math.abs(Number(docker) - Number(swarm)) <= 16,
  },
  {
    reason: 'a node also says what its daemon knows of its host',
    where:
      /\.Description\.(DataPathAddr|FeatureLevel|(Emulation|Encryption)(\..+)?|Shortcomings|SwarmVersion|Tunnels|WireguardKey)$/,
    when: (docker) => docker === '',
  },
  {
    reason: 'zero and false are shown, which newer engines leave out',
    where:
      /\.(UpdateConfig\.Delay|RollbackConfig\.Delay|BindOptions\.\w+|VolumeOptions\.NoCopy|Description\.Resources\.Pids)$/,
    when: (docker, swarm) => docker === '' && ['0', 'false'].includes(swarm),
  },
  {
    reason: 'a field without a value is left out, where Docker says null',
    where: /\.(Privileges\.\w+|Volumes)$/,
    when: (docker, swarm) => docker === 'null' && swarm === '',
  },
  {
    reason: 'we name the last manager as the reason; Docker may report a loss of quorum just after another demotion',
    command: /node (demote|update --role worker) h1/,
    when: (docker, swarm) => /loss of quorum/.test(docker) && /the last manager of the swarm/.test(swarm),
  },
  {
    reason: 'the networks of engines are shown by their names; newer ones show an id',
    where: /^stdout$/,
    when: (docker, swarm) => docker === 'Networks: <id>' && swarm === 'Networks: host',
  },
  {
    reason: 'newer engines say first that a network is the matter',
    command: /docker run .*--network/,
    when: (docker, swarm) => docker.replace('failed to set up container networking: ', '') === swarm,
  },
  {
    reason: 'all refusals begin with the same words',
    where: /^stderr$/,
    when: (docker, swarm) => docker === swarm.replace('rpc error: code = InvalidArgument desc = ', ''),
  },
  {
    reason: 'an empty list is shown as one',
    when: (docker, swarm) => ['', 'null'].includes(docker) && ['{}', '[]'].includes(swarm),
  },
  {
    reason: 'networks say that they have IPv4, as those of newer engines do',
    where: /\.(EnableIPv4|IPv4)$/,
    when: (docker, swarm) => ['', '"false"'].includes(docker) && /true/.test(swarm),
  },
  {
    reason: 'the root certificate names its cluster',
    when: (docker, swarm) => docker.includes('MBMxETAPBgNVBAMTCHN3YXJtLWNh') && /\bMDcxIjAgBgNVBAoTG/.test(swarm),
  },
  {
    reason: 'a name that is taken is refused in the same words for every kind of object',
    when: (docker, swarm) => / already exists$/m.test(docker) && / already exists$/m.test(swarm),
  },
  {
    reason: 'a refusal names the services that use a network',
    when: (docker, swarm) =>
      /network <id> is in use by service <id>/.test(docker) && /is in use by the following service: /.test(swarm),
  },
  {
    reason: 'a network has no container that only balances load',
    command: /\{\{len \.Containers\}\}/,
  },
  {
    reason: 'networks of the swarm are found by any part of their names, as all others are',
    command: /network ls --filter driver=overlay --filter name=on /,
  },
  {
    reason: 'subnets are refused in other words',
    when: (docker, swarm) => /Invalid subnet/.test(docker) && /invalid subnet/.test(swarm),
  },
  {
    reason: 'the last manager cannot be removed even by force, and that is said',
    command: /node rm --force h1/,
    when: (_, swarm) => /the last manager of the swarm/.test(swarm),
  },
  {
    reason: 'a template driver that is not there is refused at once; Docker takes it, and the tasks fail',
    command: /--template-driver nosuch/,
  },
  {
    reason: 'a missing image comes with what the registry said',
    when: (docker, swarm) =>
      /"(No such image: \S+|failed to resolve reference .+)"$/m.test(docker) &&
      /"No such image: \S+: .+"$/m.test(swarm),
  },
  {
    reason: 'a worker is offered no commands that it cannot serve, as with newer engines',
    command: /docker --help/,
    when: (_, swarm) => !/service/.test(swarm),
  },
  {
    reason: 'the pool of subnets is shown also when it is the default',
    command: /docker info/,
    when: (docker, swarm) => /^(null)?$/.test(docker) && /10\.0\.0\.0\/8/.test(swarm),
  },
  {
    reason: 'nodes are heard of five times as often, so that one that is down is known sooner',
    command: /docker info/,
    when: (docker, swarm) =>
      docker.replace('5000000000', '1000000000').replace('Period: 5 seconds', 'Period: 1 second') === swarm,
  },
  {
    reason: 'a worker knows its managers by their addresses',
    where: /\.RemoteManagers\[\d\]\.NodeID$/,
  },
  {
    reason: 'swarmd is one of the components, and takes clients as old as it knows',
    command: /docker version/,
    where: /\.(Components|MinAPIVersion)$/,
  },
  {
    reason: 'labels that are asked for must all fit; of two with one name Docker looks at the last',
    command: /label=is=api --filter label=is=web/,
  },
  {
    reason: 'a port of the host is listed once',
    where: /\.Status\.PortStatus\.Ports$/,
  },
  {
    reason: 'addresses in a network follow from its subnet',
    where: /\.(Addresses\[0\]|VirtualIPs\[\d\]\.Addr|IPAMOptions\.Configs\[0\]\.(Subnet|Gateway))$/,
    when: (docker, swarm) => [docker, swarm].every((text) => /^"10\.(0|237)\.\d+\.\d+(\/24)?"$/.test(text)),
  },
  {
    reason: 'a refusal says what is wrong with the join token',
    command: /swarm join/,
    when: (docker, swarm) =>
      (/join token/.test(docker) && /invalid join token of \d+ characters/.test(swarm)) ||
      [docker, swarm].every((text) => /remote CA does not match fingerprint/.test(text)),
  },
  {
    reason: 'the refusal to leave as a manager names the safe way',
    command: /swarm leave/,
    when: (docker, swarm) =>
      [docker, swarm].every((text) => /leave the swarm on a node that is participating as a manager/.test(text)),
  },
  {
    reason: 'a refusal names the setting and what would be right',
    command: /swarm (init|update) .*(--cert-expiry 1s|--dispatcher-heartbeat -1s|-addr nosuch)/,
    where: /^stderr$/,
    when: (_, swarm) => / invalid [-a-z]+ "/.test(swarm),
  },
  {
    reason: 'a history of less than no tasks is refused',
    command: /--task-history-limit -1/,
  },
  {
    reason: 'a node stays accepted; in Docker each update of it sets that back',
    command: /membership=/,
  },
  {
    reason: 'what no node could run is refused at once; Docker takes it, and its tasks fail',
    command:
      /--stop-grace-period -1s|--mount type=(bind,target|bind,source=relative|tmpfs,source|volume,source=a busybox)|--rollback-failure-action rollback/,
  },
];

export function reasonFor(command: string, { where, docker = '', swarm = '' }: Difference): Meant | undefined {
  return MEANT.find(
    (row) =>
      (row.command?.test(command) ?? true) && (row.where?.test(where) ?? true) && (row.when?.(docker, swarm) ?? true),
  );
}
