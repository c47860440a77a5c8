import { lazy } from '../ui/lazy.js';

/**
 * The lazily loaded card with the resource usage, limits and changes of a service, stack or node. Its time range is in
 * the URL.
 */
export const UsageCard = lazy(async () => (await import('./usage-card.js')).UsageCard);
