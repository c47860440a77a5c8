/** Every view of the page, by its name in pictures. */

export interface Subjects {
  service: string;
  stack: string;
  node: string;
  network: string;
  volume: string;
}

/** Returns the path of each view. The view of one object is left out if there is no such subject. */
export function viewsOf({ service, stack, node, network, volume }: Partial<Subjects>): Map<string, string> {
  const paths = {
    now: '/',
    map: '/map',
    timeline: '/timeline',
    logs: stack === undefined ? '/logs' : `/logs?stack=${stack}`,
    services: '/services',
    service: service && `/services/${service}`,
    stacks: '/stacks',
    stack: stack && `/stacks/${stack}`,
    routes: '/routes',
    nodes: '/nodes',
    node: node && `/nodes/${node}`,
    networks: '/networks',
    network: network && `/networks/${network}`,
    volumes: '/volumes',
    volume: volume && `/volumes/${volume}`,
    'backup-sets': '/backup-sets',
    deploy: '/deploy',
    alerts: '/alerts',
    access: '/access',
  };
  return new Map(Object.entries(paths).filter((view): view is [string, string] => view[1] !== undefined));
}
