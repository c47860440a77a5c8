/** Components that the list of networks and the view of a single network share. */
import './networks.css';
import type { Addresses, NetworkFlag, NetworkSummary } from '../../protocol/networks.js';
import { troubleWith } from '../ui/standing.js';
import { Meter, Status, Tag } from '../ui/status.js';

export const FLAGS: Record<NetworkFlag, string> = {
  ingress: 'It carries the ports that services publish on all nodes.',
  encrypted: 'Its traffic between nodes is encrypted.',
  internal: 'It has no external connectivity.',
  attachable: 'Standalone containers can attach to it.',
};

function Trouble({ name }: { name: string }) {
  const trouble = troubleWith('network', name);
  return trouble ? <Status {...trouble} /> : null;
}

export const Flags = ({ network: { name, flags, error, isLeaving } }: { network: NetworkSummary }) => (
  <>
    <Trouble name={name} />
    {error && <Status tone="bad" word="No subnet" />}
    {isLeaving && <Status tone="busy" word="Being removed" />}
    {flags.map((flag) => (
      <Tag key={flag}>{flag}</Tag>
    ))}
  </>
);

export function AddressUse({ used, total }: Addresses) {
  if (total === 0) return null;
  const text = `${used.toLocaleString('en')} of ${total.toLocaleString('en')}`;
  const isFull = used >= total;
  return (
    <span class="networks-use">
      <Meter label={`${text} addresses are in use`} share={used / total} tone={isFull ? 'warn' : 'idle'} />
      {isFull ? <Status tone="warn" word="Full" /> : <span class="soft small">{text}</span>}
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
