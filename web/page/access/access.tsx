import { View } from '../ui/layout.js';

export const AccessView = () => <View title="Access" />;
