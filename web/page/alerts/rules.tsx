/**
 * The card that lists the built-in alert rules, and how long a problem must last before each rule sends an alert
 * (`waits`). `calm` is how long a problem must be gone before its alert is resolved.
 */
import type { DescribedRule } from '../../../model/health/described-rule.js';
import { useServerCall } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';
import { Tag } from '../ui/status.js';

const GROUP_TITLES: Record<DescribedRule['group'], string> = {
  nodes: 'Nodes',
  services: 'Services and jobs',
  stacks: 'Stacks',
  volumes: 'Volumes',
  backups: 'Backups',
  networks: 'Networks',
  dns: 'DNS zones',
};

export const AlertRulesCard = () => (
  <Card title="Rules" aside={<span class="soft">Built in, no setup needed</span>} isFlush>
    <WithResponse response={useServerCall('alerts.rules', {})} lines={16}>
      {({ rules, calm }) => (
        <>
          {[...Map.groupBy(rules, ({ group }) => group)].map(([group, groupRules]) => (
            <table key={group} class="alerts-rules" aria-label={`Rules for ${GROUP_TITLES[group].toLowerCase()}`}>
              <thead>
                <tr>
                  <th scope="col">{GROUP_TITLES[group]}</th>
                  <th scope="col" class="wide-only">
                    <span class="unseen">Severity</span>
                  </th>
                  <th scope="col">Alert after</th>
                </tr>
              </thead>
              <tbody>
                {groupRules.map(({ code, text, severity, waits }) => (
                  <tr key={code}>
                    <td title={code}>{text}</td>
                    <td class="wide-only">{severity === 'critical' && <Tag>critical</Tag>}</td>
                    <td>{waits}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          ))}
          <p class="alerts-foot soft small">
            An alert is resolved when the problem has been gone for {calm}.{' '}
            <code class="inline">swarm update --alert-delay</code> scales all these times. The key{' '}
            <code class="inline">x-alerts: {'{after: 10m}'}</code> sets them for one service.
          </p>
        </>
      )}
    </WithResponse>
  </Card>
);
