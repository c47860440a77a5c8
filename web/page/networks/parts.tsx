/** Components that the list of networks and the view of a single network share. */
import './networks.css';
import type { AddressCounts, NetworkFlag, NetworkSummary } from '../../protocol/networks.js';
import { findProblemStatus } from '../ui/object-status.js';
import { Meter, StatusBadge, Tag } from '../ui/status.js';

export const FLAG_DESCRIPTIONS: Record<NetworkFlag, string> = {
  ingress: 'It carries the ports that services publish on all nodes.',
  encrypted: 'Its traffic between nodes is encrypted.',
  internal: 'It has no external connectivity.',
  attachable: 'Standalone containers can attach to it.',
};

function ProblemBadge({ name }: { name: string }) {
  const status = findProblemStatus('network', name);
  return status ? <StatusBadge {...status} /> : null;
}

/**
 * Shows a network's status and flags. `error` is set if no subnet could be allocated for it, and `isLeaving` while it
 * is being removed. A `tone` is a status colour.
 */
export const NetworkBadges = ({ network: { name, flags, error, isLeaving } }: { network: NetworkSummary }) => (
  <>
    <ProblemBadge name={name} />
    {error && <StatusBadge tone="bad" word="No subnet" />}
    {isLeaving && <StatusBadge tone="busy" word="Being removed" />}
    {flags.map((flag) => (
      <Tag key={flag}>{flag}</Tag>
    ))}
  </>
);

export function AddressUsage({ used, total }: AddressCounts) {
  if (total === 0) return null;
  const text = `${used.toLocaleString('en')} of ${total.toLocaleString('en')}`;
  const isFull = used >= total;
  return (
    <span class="networks-use">
      <Meter label={`${text} addresses are in use`} share={used / total} tone={isFull ? 'warn' : 'idle'} />
      {isFull ? <StatusBadge tone="warn" word="Full" /> : <span class="soft small">{text}</span>}
    </span>
  );
}

export const AddressList = ({ addresses }: { addresses: readonly string[] }) => (
  <>
    {addresses.map((address) => (
      <code key={address} class="networks-address">
        {address}
      </code>
    ))}
  </>
);
