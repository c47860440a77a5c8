import { Construction } from 'lucide-preact';
import type { ServiceSummary } from '../../protocol/picture.js';
import { ActionButton } from '../actions/action-button.js';
import { useServerCall } from '../link/calls.js';
import { RouteTable } from '../routes/table.js';
import { Card } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';

/** The routes of a stack's services, as links, and the switches for their maintenance page. */
export function StackSitesCard({ stack, members }: { stack: string; members: readonly ServiceSummary[] }) {
  const response = useServerCall('routes', { service: '' });
  const routes = (response.data?.routes ?? []).filter(({ service }) => members.some(({ name }) => name === service));
  const renderSwitch = (on: boolean, text: string) =>
    routes.some(({ isInMaintenance }) => isInMaintenance !== on) && (
      <ActionButton icon={Construction} action={{ kind: 'set-maintenance', stack, on, message: '' }}>
        {text}
      </ActionButton>
    );
  return (
    <Card
      title="Sites"
      isFlush
      aside={
        <>
          {renderSwitch(true, 'Start maintenance')}
          {renderSwitch(false, 'End maintenance')}
        </>
      }
    >
      <WithResponse response={response} lines={2}>
        {() => <RouteTable routes={routes} />}
      </WithResponse>
    </Card>
  );
}
