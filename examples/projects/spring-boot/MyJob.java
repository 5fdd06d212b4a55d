import billing.*;
import org.springframework.boot.SpringApplication;
import org.springframework.context.support.GenericApplicationContext;

@picklock.Options(lease = 60_000, longest = 20_000)
public class MyJob implements picklock.Job {
    private final Billing billing;

    public MyJob(picklock.JobMachine m) {
        var application = new SpringApplication(Application.class);
        application.addInitializers(context -> ((GenericApplicationContext) context)
                .registerBean(Invoices.class, () -> m::work, bean -> bean.setPrimary(true)));
        billing = application.run("--spring.data.redis.url=" + m.url(), "--billing.cron=-",
                "--spring.main.lazy-initialization=true", "--spring.main.banner-mode=off", "--logging.level.root=warn")
                .getBean(Billing.class);
    }

    @Override
    public void run() { billing.nightly(); }
}
