import { lazy } from '../ui/lazy.js';

/** A card with the charts of what something has used, with its limits and its changes. Its range is in the address. */
export const UsageCard = lazy(async () => (await import('./usage-card.js')).UsageCard);
