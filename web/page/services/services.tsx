/** The Services view: lists all services, with a filter. */
import { Boxes } from 'lucide-preact';
import { compareNaturally } from '../../../lib/human.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import { urls } from '../router.js';
import { isLoaded, services } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { FilteredList } from '../ui/filtered-list.js';
import { getServiceStatus } from '../ui/object-status.js';
import { EmptyState, Loading } from '../ui/states.js';
import { CopyableCommand } from '../ui/text.js';
import { ServiceTable } from './table.js';

/**
 * Whether the service has a problem or a warning. A service with canary tasks also needs attention, since they may be
 * waiting for a user to promote them.
 */
const needsAttention = (service: ServiceSummary): boolean =>
  service.activity === 'canary' || ['bad', 'warn'].includes(getServiceStatus(service).tone);

const compareByName = (a: ServiceSummary, b: ServiceSummary): number => compareNaturally(a.name, b.name);

export function ServicesView() {
  const allServices = services.list();
  if (allServices.length === 0)
    return (
      <View title="Services">
        <Card>{isLoaded.value ? <NoServicesYet /> : <Loading lines={5} />}</Card>
      </View>
    );
  return (
    <View title="Services">
      <FilteredList
        noun="service"
        label="Name, image, port or host"
        rows={allServices}
        getSearchTexts={({ name, image, stack, ports, hosts }) => [name, image, stack, ...ports, ...hosts]}
        needsAttention={needsAttention}
      >
        {(shown) => <ServiceTable services={shown.sort(compareByName)} />}
      </FilteredList>
    </View>
  );
}

const NoServicesYet = () => (
  <EmptyState icon={Boxes} title="There are no services yet">
    <p>A service keeps copies of a container running. Deploy a Compose file, or start a single one.</p>
    {hasRole('deploy') && (
      <LinkButton variant="primary" href={urls.deploy()}>
        Deploy a stack
      </LinkButton>
    )}
    <CopyableCommand text="swarm service create --name web --replicas 2 --publish 8080:80 nginx" />
  </EmptyState>
);
