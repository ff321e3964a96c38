import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.exception.NacosException;
import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.listener.NamingEvent;
import com.alibaba.nacos.api.naming.pojo.Instance;

/** Shop SERVERS [IP] is a provider at IP, or else a consumer. It uses the Java client of Nacos with its defaults. */
public class Shop {
    public static void main(String[] arguments) throws Exception {
        NamingService naming = NacosFactory.createNamingService(arguments[0]);
        for (boolean done = false; !done; Thread.sleep(1000)) {
            try {
                if (arguments.length > 1) {
                    naming.registerInstance("shop", arguments[1], 8080);
                } else {
                    naming.subscribe("shop", event -> show((NamingEvent) event));
                }
                done = true;
            } catch (NacosException e) { // the client may not have connected yet
                System.err.println(e);
            }
        }
        Thread.currentThread().join();
    }

    private static void show(NamingEvent event) {
        StringBuilder line = new StringBuilder("providers:");
        for (Instance instance : event.getInstances()) {
            if (instance.isHealthy() && instance.isEnabled()) {
                line.append(' ').append(instance.toInetAddr());
            }
        }
        System.out.println(line);
    }
}
