import { View } from '../ui/layout.js';

export const NodesView = () => <View title="Nodes" />;
