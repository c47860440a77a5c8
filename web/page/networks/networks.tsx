import { View } from '../ui/layout.js';

export const NetworksView = () => <View title="Networks" />;
