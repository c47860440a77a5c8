/** A card with the latest items of the timeline, live. Without `subject`: those of the whole cluster. It loads no charts. */
export const RecentCard = (_: { title: string; subject?: string; most?: number }) => null;
