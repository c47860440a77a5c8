import { View } from '../ui/layout.js';

export const TimelineView = () => <View title="Timeline" />;
