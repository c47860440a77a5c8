/** The Services view: lists all services, with a filter. */
import { Boxes } from 'lucide-preact';
import { naturalOrder } from '../../../lib/human.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import { to } from '../address.js';
import { isLoaded, services } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { Sifted } from '../ui/sifted.js';
import { standingOfService } from '../ui/standing.js';
import { Empty, Loading } from '../ui/states.js';
import { Command } from '../ui/text.js';
import { ServiceTable } from './table.js';

/** A service with canaries counts too, since they may be waiting for a user to promote them. */
const needsAttention = (service: ServiceSummary): boolean =>
  service.activity === 'canary' || ['bad', 'warn'].includes(standingOfService(service).tone);

const byName = (a: ServiceSummary, b: ServiceSummary): number => naturalOrder(a.name, b.name);

export function ServicesView() {
  const all = services.all();
  if (all.length === 0)
    return (
      <View title="Services">
        <Card>{isLoaded.value ? <FirstService /> : <Loading lines={5} />}</Card>
      </View>
    );
  return (
    <View title="Services">
      <Sifted
        noun="service"
        label="Name, image, port or host"
        rows={all}
        textsOf={({ name, image, stack, ports, hosts }) => [name, image, stack, ...ports, ...hosts]}
        needsAttention={needsAttention}
      >
        {(shown) => <ServiceTable services={shown.sort(byName)} />}
      </Sifted>
    </View>
  );
}

const FirstService = () => (
  <Empty icon={Boxes} title="There are no services yet">
    <p>A service keeps copies of a container running. Deploy a Compose file, or start a single one.</p>
    {hasRole('deploy') && (
      <LinkButton look="primary" href={to.deploy()}>
        Deploy a stack
      </LinkButton>
    )}
    <Command text="swarm service create --name web --replicas 2 --publish 8080:80 nginx" />
  </Empty>
);
