import { urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';
import { ProxiesStatus } from './proxies.js';
import { RouteTable } from './table.js';

/** The card with a service's HTTP routes, in the view of that service. */
export function RoutesCard({ service }: { service: string }) {
  const response = useServerCall('routes', { service });
  return (
    <Card
      title="Routes"
      isFlush
      aside={
        <>
          <ProxiesStatus proxies={response.data?.proxies ?? []} />
          <a class="link" href={urls.routes()}>
            All routes
          </a>
        </>
      }
    >
      <WithResponse response={response} lines={2}>
        {({ routes }) => <RouteTable routes={routes} hidesService />}
      </WithResponse>
    </Card>
  );
}
