import { to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { Answered } from '../ui/states.js';
import { ProxiesStatus } from './proxies.js';
import { RouteTable } from './table.js';

/** The card with a service's HTTP routes, in the view of that service. */
export function RoutesCard({ service }: { service: string }) {
  const answer = useAnswer('routes', { service });
  return (
    <Card
      title="Routes"
      isFlush
      aside={
        <>
          <ProxiesStatus proxies={answer.data?.proxies ?? []} />
          <a class="link" href={to.routes()}>
            All routes
          </a>
        </>
      }
    >
      <Answered answer={answer} lines={2}>
        {({ routes }) => <RouteTable routes={routes} isOfOneService />}
      </Answered>
    </Card>
  );
}
