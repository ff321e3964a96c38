package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Under the name "shop" it is a provider of /price. Under any name, /order asks such a provider. */
@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balanced() {
        return RestClient.builder();
    }

    @RestController
    static class Endpoints {
        private final RestClient shop;

        Endpoints(RestClient.Builder balanced) {
            shop = balanced.baseUrl("http://shop").build();
        }

        @GetMapping("/price")
        String price() {
            return "12.50";
        }

        @GetMapping("/order")
        String order() {
            return "ordered for " + shop.get().uri("/price").retrieve().body(String.class);
        }
    }
}
