/** Describes what happens to the managers' majority if one of `managers` leaves without being demoted first. */
export function describeQuorumAfterLeave({
  managers,
  quorum: hasQuorum,
}: {
  managers: number;
  quorum: boolean;
}): string {
  const remaining = managers - 1;
  const quorum = Math.floor(managers / 2) + 1;
  if (!hasQuorum) {
    return (
      `Fewer than ${quorum} of ${managers} managers agree now: until they do, they cannot remove this one, ` +
      'and changes that only this one has would be lost.'
    );
  }
  const summary = `It leaves ${remaining} of ${managers} managers`;
  if (remaining < quorum) {
    return (
      `${summary}, of which ${quorum} must agree: without a quorum the swarm cannot change, ` +
      'and only "swarm init --force-new-cluster" repairs it.'
    );
  }
  const margin = remaining - quorum;
  const tolerance = margin === 0 ? 'no other may fail' : `${margin} more may fail`;
  return `${summary}, of which ${quorum} must keep answering: ${tolerance} until it is removed.`;
}
