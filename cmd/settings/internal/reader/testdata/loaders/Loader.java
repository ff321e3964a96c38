import java.nio.file.*;
import java.util.*;
import org.springframework.boot.*;
import org.springframework.boot.context.properties.bind.*;
import org.springframework.core.env.*;

/**
 * Prints the values that Spring Boot gives to some settings, for each numbered folder of a case. The arguments are the
 * parent folder, the number of cases, "binder" or "environment", and the names.
 */
public class Loader {
    static Map<String, Object> pairs(Path file) throws Exception {
        Map<String, Object> pairs = new LinkedHashMap<>();
        for (String line : Files.readAllLines(file)) {
            pairs.put(line.split("=", 2)[0], line.split("=", 2)[1]);
        }
        return pairs;
    }

    static Object find(Environment environment, boolean binds, String name) {
        Class<?> type = name.matches(".*(Instance|preservation|auto-clean)") ? Boolean.class : Long.class;
        String data = "nacos.core.protocol.raft.data";
        if (name.startsWith(data)) { // Nacos binds these to a map
            return Binder.get(environment).bind(data, Bindable.mapOf(String.class, String.class)).orElse(Map.of())
                .get(name.substring(data.length() + 1));
        }
        return binds ? Binder.get(environment).bind(name, type).orElse(null) : environment.getProperty(name, type);
    }

    static String load(Path folder, boolean binds, List<String> names) throws Exception {
        StandardEnvironment environment = new StandardEnvironment();
        MutablePropertySources sources = environment.getPropertySources();
        sources.replace("systemEnvironment",
            new SystemEnvironmentPropertySource("systemEnvironment", pairs(folder.resolve("variables"))));
        sources.replace("systemProperties",
            new MapPropertySource("systemProperties", pairs(folder.resolve("options"))));
        List<String> flags = new ArrayList<>(Files.readAllLines(folder.resolve("flags")));
        flags.add("--spring.config.location=" + folder + "/");
        flags.add("--spring.main.banner-mode=off");
        SpringApplication application = new SpringApplication(Loader.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.setEnvironment(environment);
        try (var context = application.run(flags.toArray(new String[0]))) {
            StringBuilder found = new StringBuilder();
            for (String name : names) {
                Object value = find(context.getEnvironment(), binds, name);
                found.append(value == null ? "" : " " + name + "=" + value);
            }
            return found.toString();
        }
    }

    public static void main(String[] arguments) {
        List<String> names = Arrays.asList(arguments).subList(3, arguments.length);
        for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
            try {
                System.out.println("case" + load(Path.of(arguments[0], "" + i), arguments[2].equals("binder"), names));
            } catch (Exception e) {
                System.out.println("case refused");
            }
        }
    }
}
