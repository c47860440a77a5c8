/** A card with the charts of what something has used, with its limits and its changes. Its range is in the address. */
export const UsageCard = (_: { kind: 'service' | 'stack' | 'node'; name: string }) => null;
